<project xmlns="http://maven.apache.org/POM/4.0.0">
  <!-- Debezium's PostgreSQL connector, a plugin of Kafka Connect, to test our brokers. Never part of the product. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>milena</groupId>
  <artifactId>debezium</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>io.debezium</groupId>
      <artifactId>debezium-connector-postgres</artifactId>
      <version>3.8.0.Final</version>
      <!-- The worker provides these. -->
      <exclusions>
        <exclusion>
          <groupId>org.apache.kafka</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>

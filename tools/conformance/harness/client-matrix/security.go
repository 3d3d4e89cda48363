package matrix

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"log"
	"os"
)

// Security has the CA and the SCRAM-SHA-512 credentials for a secured cluster.
type Security struct {
	CAFile   string      `json:"ssl.ca.location"`
	Username string      `json:"sasl.username"`
	Password string      `json:"sasl.password"`
	TLS      *tls.Config `json:"-"`
}

// ReadSecurity returns the settings in the environment, or nil if the cluster is not secured.
func ReadSecurity() *Security {
	text, isSecured := os.LookupEnv("CONFORMANCE_CLIENT_SECURITY")
	if !isSecured {
		return nil
	}
	security := &Security{TLS: &tls.Config{RootCAs: x509.NewCertPool()}}
	if err := json.Unmarshal([]byte(text), security); err != nil {
		log.Fatal(err)
	}
	certificate, err := os.ReadFile(security.CAFile)
	if err != nil {
		log.Fatal(err)
	}
	security.TLS.RootCAs.AppendCertsFromPEM(certificate)
	return security
}

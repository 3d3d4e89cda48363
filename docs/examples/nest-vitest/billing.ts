// A consumer that produces an invoice for each order, and sends invalid messages to a dead-letter topic.
import 'reflect-metadata';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Ctx, EventPattern, Payload, Transport, type KafkaContext } from '@nestjs/microservices';

@Controller()
class BillingController {
  readonly #billed = new Set<string>();

  @EventPattern('orders')
  async bill(@Payload() order: { cents?: unknown } | null, @Ctx() context: KafkaContext): Promise<void> {
    const key = String(context.getMessage().key);
    if (this.#billed.has(key)) return;
    const topic = typeof order?.cents === 'number' ? 'invoices' : 'dead-letters';
    await context.getProducer().send({ topic, messages: [{ key, value: JSON.stringify(order) }] });
    this.#billed.add(key);
  }
}

@Module({ controllers: [BillingController] })
class BillingModule {}

export async function startBilling(brokers: string[]) {
  const consumer = { groupId: 'billing', maxWaitTimeInMs: 100 };
  const options = { client: { brokers }, consumer, subscribe: { fromBeginning: true }, postfixId: '' };
  const service = await NestFactory.createMicroservice(BillingModule, {
    transport: Transport.KAFKA,
    options,
    logger: false,
  });
  await service.listen();
  return service;
}

export { allPages } from './all-pages';
export { withGateway, type GatewayClient } from './gateway-client';
export { isOutcomeUnknown, kafkaErrorOf } from './gateway-failure';
export { messageJson, printMessage, printMessages } from './print-messages';

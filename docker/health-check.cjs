// Requests /readyz of this container's node, and exits with 0 only if the status is 200. The address comes from the
// KAFKA_* variables or is the default. Set HEALTH_ADDRESS (host:port) if a configuration file sets another one.
'use strict';

const variable = (name) => process.env[`KAFKA_CFG_${name}`] ?? process.env[`KAFKA_${name}`];

function readinessAddress() {
  const listeners = variable('MONITOR_LISTENERS') ?? '';
  const [, host = '', port = '9404'] = /HTTP:\/\/([^,]*):(\d+)/.exec(listeners) ?? [];
  return `${['', '0.0.0.0', '[::]'].includes(host) ? 'localhost' : host}:${port}`;
}

/** Resolves to the HTTP status, or to undefined if the request fails. */
function statusOver(scheme) {
  const url = `${scheme}://${process.env.HEALTH_ADDRESS ?? readinessAddress()}/readyz`;
  // The certificate is not verified: the request stays in the container, and carries no secret.
  const options = { rejectUnauthorized: false, signal: AbortSignal.timeout(1500) };
  return new Promise((resolve) => {
    const request = require(`node:${scheme}`).get(url, options, (response) => resolve(response.statusCode));
    request.on('error', () => resolve(undefined));
  });
}

statusOver('http')
  .then((status) => status ?? statusOver('https'))
  .then((status) => process.exit(status === 200 ? 0 : 1));

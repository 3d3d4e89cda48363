import type { ChannelOptions } from '@grpc/grpc-js';
import {
  DEFAULT_PAUSE_GRACE,
  noMeter,
  noTracer,
  type Connector,
  type Meter,
  type Timers,
  type Tracer,
} from '@milena/platform';
import { createCallInstruments } from './call-instruments';
import type { ClientTls } from './client-credentials';
import { GrpcOnlyPeers } from './framed/grpc-only-peers';
import { GrpcChannel } from './grpc-channel';
import { createRequestCounts } from './request-counts';

/** Settings of outgoing connections. Times are milliseconds, sizes bytes. */
export interface GrpcConnectorOptions {
  /** TLS settings. Without them, connections use plaintext. */
  readonly tls: ClientTls | undefined;
  readonly tracer: Tracer | undefined;
  readonly meter: Meter | undefined;
  /** How timeouts allow for a pause of this process. Default: that of `pause.grace.ms`, without metrics. */
  readonly timers?: Pick<Timers, 'pauseGrace'>;
  /** Keep-alive ping interval of a connection with in-flight calls. Default: 5 s. */
  readonly keepAliveMs?: number;
  /** The connection is closed if a keep-alive ping gets no response within this time. Default: 5 s. */
  readonly keepAliveTimeoutMs?: number;
  /**
   * How long a stream waits for the server to accept it, and how long the handshakes of a connection may take. Default:
   * 10 s, as Kafka's `socket.connection.setup.timeout.ms`. A client that gives up sooner makes a busy server repeat them.
   */
  readonly connectTimeoutMs?: number;
  /**
   * Maximum size of a message from a server. Default: 128 MiB, because one record batch may exceed every fetch limit.
   */
  readonly maxReceiveBytes?: number;
  /** HTTP/2 flow control window of a connection. Default: 8 MiB. */
  readonly flowControlWindowBytes?: number;
  /** A stream is cancelled when its unsent bytes exceed this limit. Default: 64 MiB. */
  readonly maxQueuedBytes?: number;
}

const MIB = 1024 * 1024;
const RECEIVE_BYTES_MAX = 128 * MIB;

function channelOptions(options: GrpcConnectorOptions): ChannelOptions {
  return {
    // By default grpc-js shares a connection between equal channels, but Raft and replication traffic must never share
    // one.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.keepalive_time_ms': options.keepAliveMs ?? 5000,
    'grpc.keepalive_timeout_ms': options.keepAliveTimeoutMs ?? 5000,
    'grpc.max_receive_message_length': options.maxReceiveBytes ?? RECEIVE_BYTES_MAX,
    'grpc.max_send_message_length': -1,
    'grpc-node.flow_control_window': options.flowControlWindowBytes ?? 8 * MIB,
    'grpc.enable_retries': 0,
    'grpc.enable_channelz': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1,
  };
}

/** Creates a Connector that uses gRPC. Each channel has its own connection. */
export function createGrpcConnector(
  options: GrpcConnectorOptions = { tls: undefined, tracer: undefined, meter: undefined },
): Connector {
  const { tracer = noTracer, meter = noMeter, connectTimeoutMs = 10_000, maxQueuedBytes = 64 * MIB } = options;
  const settings = {
    tls: options.tls,
    channelOptions: channelOptions(options),
    observe: createCallInstruments({ side: 'client', tracer, meter }),
    requests: createRequestCounts(meter),
    grpcOnly: new GrpcOnlyPeers(),
    connectTimeoutMs,
    pauseGrace: options.timers?.pauseGrace ?? DEFAULT_PAUSE_GRACE,
    maxQueuedBytes,
    maxReceiveBytes: options.maxReceiveBytes ?? RECEIVE_BYTES_MAX,
  };
  return {
    connect: (endpoint) => new GrpcChannel(endpoint, settings),
  };
}

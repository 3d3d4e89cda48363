import { registerControllerRpc } from '@milena/cluster-protocol';
import { registerController, type RegisterControllerRequest } from '@milena/controller';
import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import { METADATA_VERSION_FEATURE, type MetadataImage } from '@milena/metadata';
import { randomUuid, type Result } from '@milena/model';
import { BackgroundTask, type UnaryOutcome } from '@milena/platform';
import type { ActingController } from './acting-controller';
import { CONTROLLER_LIMITS, type ControllerServerOptions } from './controller-server-options';

/**
 * Registers this controller with the active controller, which may be itself, once per process start and as soon as
 * metadata.version supports controller registration. Feature levels cannot be raised until all voters have registered.
 */
export class ControllerRegistrar {
  readonly #controller: ActingController;
  readonly #request: RegisterControllerRequest;
  readonly #channel: ActiveControllerChannel;
  /** Closed once the metadata log has the registration. */
  readonly #task: BackgroundTask;

  constructor(
    controller: ActingController,
    { platform, nodeId, config, connector, metadataLog, endpoint }: ControllerServerOptions,
  ) {
    this.#controller = controller;
    this.#task = new BackgroundTask(platform, { name: 'controller-registration', run: () => this.#check() });
    this.#channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap: [] });
    const [name = 'CONTROLLER'] = config.server.list('controller.listener.names');
    this.#request = {
      clusterId: config.clusterId,
      controllerId: nodeId,
      incarnationId: randomUuid((count) => platform.random.bytes(count)),
      listeners: endpoint === undefined ? [] : [{ ...endpoint, name, securityProtocol: 'PLAINTEXT' }],
      features: controller.defaults.supportedFeatures,
      zkMigrationReady: config.server.boolean('zookeeper.metadata.migration.enable'),
    };
  }

  /** Starts the registration if it is needed and possible. Called after every commit and leader change. */
  maybeRegister(): void {
    if (!this.#task.isClosed && !this.#task.isBusy) void this.#task.runNow();
  }

  close(): void {
    this.#task.close();
    this.#channel.close();
  }

  #check(): void | Promise<void> {
    const { committedImage: image, isActive, options } = this.#controller;
    const { controllerId, incarnationId } = this.#request;
    if (image.controllers().some((each) => each.id === controllerId && each.incarnationId === incarnationId))
      return this.#task.close();
    const canCall = isActive || options.metadataLog.leader().endpoint !== undefined;
    if (image.featureLevel(METADATA_VERSION_FEATURE) === 0 || !canCall) return;
    // The registration would replace that of the voter, which may be running.
    if (options.metadataLog.identity().isNodeIdTaken) return this.#task.trigger(CONTROLLER_LIMITS.registrationPauseMs);
    return this.#register(isActive).catch(options.onFatal);
  }

  async #register(isActive: boolean): Promise<void> {
    const { platform } = this.#controller.options;
    const outcome = isActive ? await this.#submit() : await this.#call();
    if (this.#task.isClosed) return;
    if (!outcome.ok) {
      platform.logger.debug('failed to register this controller; will retry', { reason: outcome.error.message });
      this.#task.fail(outcome.error.message);
    }
    // Success is detected from the metadata log. Check it again after a pause, and retry if necessary.
    this.#task.trigger(CONTROLLER_LIMITS.registrationPauseMs);
  }

  #submit(): Promise<Result<unknown>> {
    const { config } = this.#controller.options;
    const decideOn = (image: MetadataImage) => registerController(image, this.#request, config);
    return this.#controller.submit(decideOn, { operation: 'register controller' });
  }

  #call(): Promise<UnaryOutcome> {
    const bytes = registerControllerRpc.encodeRequest(this.#request);
    return this.#channel.unary(registerControllerRpc.method, bytes, CONTROLLER_LIMITS.registrationTimeoutMs);
  }
}

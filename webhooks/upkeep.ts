// Keeps the serving certificate, and what the API server has of this program, as they should be: looked at every minute, and at once when files, policies or somebody else change them.
import type { Server } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi } from '../kube/kubeApi.js';
import type { CheckContext } from './checks/check.js';
import type { WebhookConfig } from './config.js';
import { recordTampering, tamperingsAtStart, watchConfigurations, type ConfigurationWatch, type Tampering } from './configurationWatch.js';
import { identityPolicies, registerIdentityPolicy } from './identityPolicy.js';
import type { Logger } from './logger.js';
import type { Metrics } from './metrics.js';
import { hostOf, register, watchedConfigurations, webhookConfigurations, withAnyAuthority, type Reachable } from './register.js';
import { readGiven, selfMade, watchFiles, type ServingCertificate } from './tls/certificates.js';

const FILES_EVERY_MS = 10_000;
const EVERY_MS = 60_000;
const START_AGAIN_MS = 1_000;
/** Changes that wait for their receipts while no validators answer. */
const MOST_UNRECORDED = 16;

const reasonOf = (error: unknown) => (error instanceof Error ? error.message : String(error));

/** How the API server reaches this process; undefined when nothing is registered. */
const addressIn = ({ register, registerService }: WebhookConfig): Reachable['at'] | undefined => register ?? registerService;

/** As it is now: the given one, or one of its own. */
export async function certificateFor(config: WebhookConfig): Promise<ServingCertificate> {
  const at = addressIn(config);
  return config.tls ? readGiven(config.tls) : selfMade(config.stateDir, at === undefined ? config.host : hostOf(at), new Date());
}

export interface UpkeepParts {
  config: WebhookConfig;
  api: KubeApi;
  context: CheckContext;
  server: Server;
  /** PEM, that clients need a certificate of. */
  clientAuthority: string | undefined;
  metrics: Metrics;
  logger: Logger;
}

export class Upkeep {
  readonly #configurations: ConfigurationWatch;
  #unrecorded = 0;
  #hasLookedBack = false;
  /** The authority that was registered last: a renewed one is missing for a moment by nobody's fault. */
  #registered = '';

  /** `serving`: what the server began with. */
  constructor(
    private readonly parts: UpkeepParts,
    private serving: ServingCertificate,
  ) {
    const { api, config, metrics, logger } = parts;
    const wanted = () => {
      const at = addressIn(config);
      return at === undefined ? [] : watchedConfigurations({ at, authority: this.serving.authority }, this.#known, this.#registered);
    };
    this.#configurations = watchConfigurations(api, wanted, (tampering) => this.#putRight(tampering), logger, metrics);
  }

  /** Resolves when everything is registered; looks after it from then on. */
  async begin(stopping: AbortSignal): Promise<void> {
    const { config, context } = this.parts;
    while (!stopping.aborted && !(await this.#look())) await sleep(START_AGAIN_MS);
    this.#configurations.start();
    const policies = () => JSON.stringify(identityPolicies(context.client.policySet()));
    let written = policies();
    context.client.onPolicySet(() => {
      const wanted = policies();
      if (wanted !== written) void this.#look();
      written = wanted;
    });
    const timer = setInterval(() => void this.#look(), EVERY_MS);
    const unwatch = config.tls ? watchFiles([config.tls.certificate, config.tls.key], FILES_EVERY_MS, () => void this.#look()) : () => undefined;
    stopping.addEventListener('abort', () => {
      clearInterval(timer);
      unwatch();
    });
  }

  stop(): Promise<void> {
    return this.#configurations.stop();
  }

  get #known() {
    const { kubeletUsers, hostNamespaces, operatorUser } = this.parts.config;
    return { kubelets: kubeletUsers, hostNamespaces, operatorUser };
  }

  /** False when something failed, which was logged. */
  async #look(): Promise<boolean> {
    const { logger, metrics } = this.parts;
    try {
      await this.#renewCertificate();
      if (!this.#hasLookedBack) await this.#lookBack();
      await this.#register();
      metrics.certificateExpiry.set(this.serving.expires.getTime() / 1000);
      return true;
    } catch (error) {
      logger.error('upkeep failed; trying again', { code: 'UpkeepFailed', reason: reasonOf(error) });
      return false;
    }
  }

  /** Where no EncCluster is in force, as at an installation, there was nothing to get past. Its authority may be new with this process. */
  async #lookBack(): Promise<void> {
    const { config, api, context } = this.parts;
    const at = addressIn(config);
    if (at !== undefined && context.client.policySet().clusters.length > 0) {
      const wanted = webhookConfigurations({ at, authority: '' }, this.#known).map(withAnyAuthority);
      for (const tampering of await tamperingsAtStart(api, wanted)) void this.#tell(tampering);
    }
    this.#hasLookedBack = true;
  }

  /** Without a restart. */
  async #renewCertificate(): Promise<void> {
    const { config, server, clientAuthority, logger } = this.parts;
    const before = this.serving;
    this.serving = await certificateFor(config);
    const { certificate, key, expires } = this.serving;
    if (certificate === before.certificate) return;
    server.setSecureContext({ cert: certificate, key, ...(clientAuthority === undefined ? {} : { ca: clientAuthority }) });
    logger.info('serving with another certificate', { expires: expires.toISOString() });
  }

  async #register(): Promise<void> {
    const { config, api, context, logger } = this.parts;
    const at = addressIn(config);
    if (at === undefined) return;
    const { authority } = this.serving;
    if (authority !== this.#registered) this.#registered = '';
    await register(api, { at, authority }, this.#known);
    this.#registered = authority;
    await registerIdentityPolicy(api, identityPolicies(context.client.policySet())).catch((error: unknown) =>
      logger.warn('the API server was not given what it can write into pods itself; each is asked about here instead', { code: 'IdentityPolicyFailed', reason: reasonOf(error) }),
    );
  }

  #putRight(tampering: Tampering): Promise<void> {
    // Neither waits for the other.
    void this.#register().catch((error: unknown) => this.parts.logger.error('a changed configuration could not be put right; upkeep tries again', { code: 'UpkeepFailed', reason: reasonOf(error) }));
    return this.#tell(tampering);
  }

  /** By metric, log and receipt. */
  async #tell(tampering: Tampering): Promise<void> {
    const { context, metrics, logger } = this.parts;
    const { kind, hooks } = tampering;
    metrics.tampered.inc({ kind });
    metrics.tamperedAt.setToCurrentTime({ kind });
    logger.error(`${kind} was changed by somebody else`, { code: 'ConfigurationTampered', hooks });
    this.#unrecorded += 1;
    await recordTampering(context, tampering, () => this.#unrecorded > MOST_UNRECORDED).catch((error: unknown) => logger.error('a changed configuration gets no receipt', { code: 'UpkeepFailed', reason: reasonOf(error) }));
    this.#unrecorded -= 1;
  }
}

// Keeps the serving certificate, and what the API server has of this program, as they should be: looked at every minute, and at once when files, policies or somebody else change them.
import { existsSync } from 'node:fs';
import type { Server } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { Gate } from '../api/gate.js';
import { reasonOf } from '../api/reasonOf.js';
import { backoffMs } from '../kube/backoff.js';
import type { KubeApi } from '../kube/kubeApi.js';
import type { CheckContext } from './checks/check.js';
import type { WebhookConfig } from './config.js';
import { recordTampering, tamperingsFound, watchConfigurations, type ConfigurationWatch, type Tampering } from './configurationWatch.js';
import { identityPolicies, registerIdentityPolicy } from './identityPolicy.js';
import type { Logger } from './logger.js';
import type { Metrics } from './metrics.js';
import { hostOf, register, unitedAuthorities, watchedConfigurations, type Reachable } from './register.js';
import type { Hooked } from './tamperedHooks.js';
import { TamperingReceipts } from './tamperingReceipts.js';
import { readGiven, selfMade, watchFiles, type ServingCertificate } from './tls/certificates.js';

const FILES_EVERY_MS = 10_000;
const EVERY_MS = 60_000;
const START_AGAIN_MS = 1_000;
const RETRY = { baseMs: 500, maxMs: 10_000, random: Math.random };
/** Until all API servers go by a configuration that was written. */
const SPREAD_MS = 3_000;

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
  readonly #receipts: TamperingReceipts;
  #hasLookedBack = false;
  /** The authority that was registered last: a renewed one is missing for a moment by nobody's fault. */
  #registered = '';
  /** The authority of a certificate that is not served yet. */
  #coming: string | undefined;
  readonly #renewals = new Gate(1);
  /** Kinds whose tampering was told, and is not put right yet. */
  readonly #told = new Set<string>();
  /** From when all was registered, until the program stops. */
  #isKeptUp = false;
  #failures = 0;
  #again: NodeJS.Timeout | undefined;

  /** `serving`: what the server began with. */
  constructor(
    private readonly parts: UpkeepParts,
    private serving: ServingCertificate,
  ) {
    const { api, context, metrics, logger } = parts;
    const reactions = { tell: (tampering: Tampering) => this.#tell(tampering), repair: () => void this.#tried(() => this.#register()) };
    this.#configurations = watchConfigurations(api, () => this.#watched, reactions, logger, metrics);
    this.#receipts = new TamperingReceipts((tampering) =>
      recordTampering(context, tampering).catch((error: unknown) => void logger.error('a changed configuration gets no receipt', { code: 'UpkeepFailed', reason: reasonOf(error) })),
    );
  }

  /** Resolves when everything is registered, or it is to stop; looks after it from then on. */
  async begin(stopping: AbortSignal): Promise<void> {
    const { config, context, logger } = this.parts;
    const authority = config.tls?.authority;
    // Some issuers of cert-manager write none.
    if (authority !== undefined && !existsSync(authority)) logger.warn(`--tls-ca ${authority} is not there; the certificate stands for its authority until it is`);
    while (!stopping.aborted && !(await this.#look())) await sleep(START_AGAIN_MS);
    if (stopping.aborted) return;
    this.#isKeptUp = true;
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
      this.#isKeptUp = false;
      clearTimeout(this.#again);
      clearInterval(timer);
      unwatch();
      this.#receipts.hurry();
    });
  }

  stop(): Promise<void> {
    return this.#configurations.stop();
  }

  get #known() {
    const { kubeletUsers, hostNamespaces, operatorUser } = this.parts.config;
    return { kubelets: kubeletUsers, hostNamespaces, operatorUser };
  }

  /** As they were last written. */
  get #watched(): Hooked[] {
    const at = addressIn(this.parts.config);
    return at === undefined ? [] : watchedConfigurations({ at, authority: this.#registered }, this.#known);
  }

  /** False when something failed. Files that cannot be used keep nothing from being put right. */
  async #look(): Promise<boolean> {
    const done = [await this.#tried(() => this.#renewals.through(() => this.#renewCertificate())), await this.#tried(() => this.#tellAndRegister())];
    if (done.includes(false)) return false;
    this.#failures = 0;
    return true;
  }

  /** False when it failed: that is logged, and everything is looked at again soon. */
  async #tried(work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      this.parts.logger.error('upkeep failed; trying again', { code: 'UpkeepFailed', reason: reasonOf(error) });
      const again = () => {
        this.#again = undefined;
        void this.#look();
      };
      if (this.#isKeptUp) this.#again ??= setTimeout(again, backoffMs(++this.#failures, RETRY));
      return false;
    }
  }

  /** Tells first of tampering that the write would hide. Where no EncCluster is in force at the start, as at an installation, there was nothing to get past. */
  async #tellAndRegister(): Promise<void> {
    const { api, context } = this.parts;
    const isFoundAtStart = !this.#hasLookedBack;
    // What this process has begun to write, and not finished, is nobody's tampering.
    const looks = isFoundAtStart ? context.client.policySet().clusters.length > 0 : this.#isKeptUp;
    for (const tampering of looks ? await tamperingsFound(api, this.#watched) : []) if (!this.#told.has(tampering.kind)) this.#tell({ ...tampering, isFoundAtStart });
    this.#hasLookedBack = true;
    await this.#register();
  }

  /** Without a restart; and by another authority only when API servers have had the time to learn of it. */
  async #renewCertificate(): Promise<void> {
    const { config, server, clientAuthority, logger, metrics } = this.parts;
    const [before, next] = [this.serving, await certificateFor(config)];
    if (next.authority !== before.authority && this.#isKeptUp && addressIn(config) !== undefined) {
      this.#coming = next.authority;
      await this.#tellAndRegister();
      await sleep(SPREAD_MS);
    }
    if (next.certificate !== before.certificate) {
      // Throws where the key is not the certificate's, as between the two being written.
      server.setSecureContext({ cert: next.certificate, key: next.key, ...(clientAuthority === undefined ? {} : { ca: clientAuthority }) });
      logger.info('serving with another certificate', { expires: next.expires.toISOString() });
    }
    [this.serving, this.#coming] = [next, undefined];
    metrics.certificateExpiry.set(next.expires.getTime() / 1000);
  }

  async #register(): Promise<void> {
    const { config, api, context, logger } = this.parts;
    const at = addressIn(config);
    if (at === undefined) return;
    const authority = this.#coming === undefined ? this.serving.authority : unitedAuthorities(this.#coming, this.serving.authority, new Date());
    if (authority !== this.#registered) this.#registered = '';
    await register(api, { at, authority }, this.#known);
    this.#registered = authority;
    this.#told.clear();
    await registerIdentityPolicy(api, identityPolicies(context.client.policySet())).catch((error: unknown) =>
      logger.warn('the API server was not given what it can write into pods itself; each is asked about here instead', { code: 'IdentityPolicyFailed', reason: reasonOf(error) }),
    );
  }

  /** By metric, log and receipt. */
  #tell(tampering: Tampering): void {
    const { metrics, logger } = this.parts;
    const { kind, hooks } = tampering;
    this.#told.add(kind);
    metrics.tampered.inc({ kind });
    metrics.tamperedAt.setToCurrentTime({ kind });
    logger.error(`${kind} was changed by somebody else`, { code: 'ConfigurationTampered', hooks });
    this.#receipts.add(tampering);
  }
}

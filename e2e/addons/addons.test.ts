// The chart on kind with what a cluster need not have: cert-manager issues the webhooks' certificate, and metrics-server lets their autoscaler work.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { certificatesIn } from '../../webhooks/tls/pem.js';
import { CONFIGURATION } from '../../webhooks/ownObjects.js';
import { NAMESPACE, RELEASE } from '../mainnet/chart.js';
import { startMainnet, waitForReady, type RunningMainnet } from '../mainnet/runningMainnet.js';
import { expectFoundations, expectNothingLost, underLoad } from '../mainnet/underLoad.js';
import { must } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { installCertManager, installMetricsServer } from './install.js';
import { AUTHORITY, createIssuer, issued, renew } from './issuer.js';
import { logged, metricOf, replicas, served } from './webhookReplicas.js';

/** Name of their StatefulSet, autoscaler and Certificate. */
const WEBHOOKS = `${RELEASE}-webhooks`;
/** Targets in percent of the cpu that a replica asks for: on a fast machine and a slow one, the load takes more than the first and less than the second. */
const [EAGER, LAZY] = [1, 100];
const webhooks = ({ target = LAZY, certManager = true } = {}) => ({
  webhooks: {
    resources: { requests: { cpu: '250m' } },
    autoscaling: { targetCPUUtilizationPercentage: target, behavior: { scaleDown: { stabilizationWindowSeconds: 15 } } },
    tls: { certManager: { enabled: certManager, issuerRef: { name: AUTHORITY, kind: 'Issuer' } } },
  },
});
let mainnet: RunningMainnet;

beforeAll(async () => {
  mainnet = await startMainnet(4, {
    beforeInstall: async (cluster, kubectl) => {
      await installMetricsServer(cluster, kubectl);
      await installCertManager(cluster, kubectl);
      await createIssuer(kubectl);
      return webhooks();
    },
  });
  await expectFoundations(mainnet);
});
afterAll(async () => mainnet?.stop());

/** PEM of each authority that the API server believes. */
async function believed(): Promise<string[]> {
  const bundle = await must(mainnet.kubectl, ['get', 'validatingwebhookconfiguration', CONFIGURATION, '-o', 'jsonpath={.webhooks[0].clientConfig.caBundle}']);
  return certificatesIn(Buffer.from(bundle, 'base64').toString('utf8'));
}

async function untilReplicas(count: number): Promise<void> {
  let autoscaler = '';
  const areThere = async () => {
    autoscaler = await must(mainnet.kubectl, ['get', 'horizontalpodautoscaler', WEBHOOKS, '-n', NAMESPACE, '--no-headers']);
    const all = await replicas(mainnet.kubectl);
    return all.length === count && all.every(({ isReady }) => isReady);
  };
  await waitFor(`${count} webhooks`, areThere, { timeoutMs: 300_000, everyMs: 2_000, seen: () => autoscaler });
}

/** Every request meanwhile is answered, and rightly; no receipt is lost, and no replica takes what the others do for tampering. */
async function expectUnnoticed(what: string, work: () => Promise<void>): Promise<void> {
  const result = await underLoad(mainnet, what, 'dense', work);
  expect(result.unanswered).toEqual([]);
  await expectNothingLost(mainnet, result);
  expect(await logged(mainnet.kubectl, 'ConfigurationTampered')).toEqual([]);
}

describe('a mainnet that was installed with cert-manager and metrics-server', () => {
  it("serves cert-manager's certificate, and has the API server believe its authority alone", async () => {
    const { certificate, authority } = await issued(mainnet.kubectl, WEBHOOKS);
    await untilReplicas(2);
    expect(await served(mainnet.kubectl)).toEqual([certificate.fingerprint256]);
    expect(await believed()).toEqual(certificatesIn(authority));
  });

  it('takes a certificate of a renewed authority under load, without a restart', async () => {
    const { kubectl } = mainnet;
    const [before, old] = [await replicas(kubectl), await believed()];
    await expectUnnoticed('a new authority', async () => {
      await renew(kubectl, AUTHORITY);
      const { certificate, authority } = await renew(kubectl, WEBHOOKS);
      expect(old).not.toContain(certificatesIn(authority)[0]);
      // A kubelet brings a Secret's files up to date every 60 to 90 s.
      await waitFor('every replica to serve the new one', async () => (await served(kubectl)).join() === certificate.fingerprint256, { everyMs: 5_000 });
      expect(await believed()).toEqual([...old, ...certificatesIn(authority)].toSorted());
      for (const { name } of before) expect(await metricOf(kubectl, name, 'enc_webhook_certificate_expiry_seconds')).toBe(Date.parse(certificate.validTo) / 1_000);
    });
    expect(await replicas(kubectl)).toEqual(before);
  });

  it('gets a third webhook from its autoscaler under load, which takes its share, and loses it again', async () => {
    const { kubectl, chart } = mainnet;
    const before = await replicas(kubectl);
    await expectUnnoticed('2 → 3 → 2 webhooks', async () => {
      await chart.upgrade(webhooks({ target: EAGER }));
      await untilReplicas(3);
      await waitFor('answers of the third', async () => (await metricOf(kubectl, `${WEBHOOKS}-2`, 'enc_webhook_answers_total')) >= 20, { timeoutMs: 300_000, everyMs: 5_000 });
      await chart.upgrade(webhooks());
      await untilReplicas(2);
    });
    expect(await replicas(kubectl)).toEqual(before);
  });

  it('goes over to certificates of its own and back under load, by the other version of Helm, which leaves the number of replicas to the autoscaler', async () => {
    const { kubectl, chart } = mainnet;
    chart.switchHelm();
    await expectUnnoticed('without cert-manager and with it again', async () => {
      await chart.upgrade(webhooks({ certManager: false }));
      await waitForReady(kubectl);
      expect((await served(kubectl)).length).toBeGreaterThan(1);
      await chart.upgrade(webhooks());
      await waitForReady(kubectl);
      await untilReplicas(2);
      expect(await served(kubectl)).toEqual([(await issued(kubectl, WEBHOOKS)).certificate.fingerprint256]);
    });
  });

  it('is uninstalled leaving the Secret with the key, as docs/operations/README.md says', async () => {
    await mainnet.chart.uninstall();
    const left = await must(mainnet.kubectl, ['get', 'secrets,certificates,horizontalpodautoscalers', '-n', NAMESPACE, '-o', 'name']);
    expect(left.split('\n').filter((name) => name.includes(RELEASE))).toEqual([`secret/${WEBHOOKS}-tls`]);
  });
});

// Keeps the openings of personal commitments as Secrets in a namespace of their own: whoever may delete them there may erase a name.
import { PERSONAL_LABEL, PERSONAL_NAMESPACE, PERSONAL_SECRET_TYPE } from '../../api/labels.js';
import { Informer, type InformerMetrics } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, within, type KubeObject } from '../../kube/kubeObject.js';
import { openingIn } from '../../receipts/personalCommitment.js';
import type { Logger } from '../logger.js';
import { PersonalNames } from './personalNames.js';

const SECRETS = within(PERSONAL_NAMESPACE, RESOURCES.Secret);

interface Secret extends KubeObject {
  data?: Record<string, string>;
}

export interface WatchedNames {
  names: PersonalNames;
  /** Resolves when the openings that are kept are known, or the API server refuses to list them: programs have no names to keep. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** `lookups`: for what a request waits for. */
export function watchPersonalNames(api: KubeApi, logger: Logger, metrics: InformerMetrics, lookups = api): WatchedNames {
  const informer = new Informer<Secret>(api, SECRETS, logger, metrics, { query: { labelSelector: `${PERSONAL_LABEL}=true` } });
  const names = new PersonalNames({
    keep: async ({ name, salt }) => {
      const metadata = { generateName: 'person-', namespace: PERSONAL_NAMESPACE, labels: { [PERSONAL_LABEL]: 'true' } };
      await lookups.create(SECRETS.collection, { metadata, type: PERSONAL_SECRET_TYPE, immutable: true, stringData: { name, salt } });
    },
  });
  informer.onChange(({ type, object }) => {
    const opening = openingIn(object.data);
    if (opening && type !== 'updated') names[type === 'added' ? 'learn' : 'forget'](opening);
  });
  return {
    names,
    start: () => informer.startOrDoWithout(),
    stop: () => informer.stop(),
  };
}

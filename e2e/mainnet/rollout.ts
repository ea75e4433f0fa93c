// Which image each program of the mainnet runs, and which of them were seen running two at once: what a rolling replacement is.
import { Informer } from '../../kube/informer.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { getJson, type Kubectl } from '../stack/kubectl.js';
import { NAMESPACE, RELEASE } from './chart.js';

const OURS = `app.kubernetes.io/instance=${RELEASE}`;

interface Pod extends KubeObject {
  status: { phase?: string; containerStatuses?: { ready: boolean; imageID: string }[] };
}

function imagesOf(pods: readonly Pod[]): Map<string, Set<string>> {
  const images = new Map<string, Set<string>>();
  for (const { metadata, status } of pods.filter(({ status }) => status.phase === 'Running')) {
    const component = metadata.labels!['app.kubernetes.io/component']!;
    const ready = (status.containerStatuses ?? []).filter((container) => container.ready).map(({ imageID }) => imageID);
    images.set(component, new Set([...(images.get(component) ?? []), ...ready]));
  }
  return images;
}

/** Component → digests of the images that its ready containers run. */
export async function runningImages(kubectl: Kubectl): Promise<Map<string, Set<string>>> {
  return imagesOf((await getJson<{ items: Pod[] }>(kubectl, ['pods', '-n', NAMESPACE, '-l', OURS]))!.items);
}

/** Names of the components of which two versions ran side by side at some moment of `work`. By a watch: with two replicas that lasts seconds, which looks now and then can miss. */
export async function mixedDuring(kubeconfig: string, work: () => Promise<void>): Promise<Set<string>> {
  const mixed = new Set<string>();
  const api = kubeApiFromFile(kubeconfig);
  const pods = new Informer<Pod>(api, RESOURCES.Pod, console as never, { restarts: { inc: () => undefined } }, { query: { labelSelector: OURS, fieldSelector: `metadata.namespace=${NAMESPACE}` } });
  pods.onChange(() => {
    for (const [component, images] of imagesOf(pods.list())) if (images.size > 1) mixed.add(component);
  });
  try {
    await pods.start();
    await work();
  } finally {
    await pods.stop();
    api.close();
  }
  return mixed;
}

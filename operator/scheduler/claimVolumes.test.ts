// Claims that wait for a node are told which one it is; those that have their volume say from where it can be used.
import { describe, expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { ClaimUsers } from './claimUsers.js';
import { claimVolumes, volumeNodes } from './claimVolumes.js';
import { isReachedFrom } from './readyVolumes.js';

const ZONE = 'topology.kubernetes.io/zone';
const podWith = (...volumes: object[]) => ({ metadata: { name: 'db-0', namespace: 'payments', uid: 'u' }, spec: { volumes } }) as unknown as Pod;
const claim = (claimName: string) => ({ name: claimName, persistentVolumeClaim: { claimName } });

it('says for which node volumes are to be made', async () => {
  const pod = podWith(claim('data-db-0'), claim('old'), { name: 'scratch', ephemeral: {} }, { name: 'tmp', emptyDir: {} });
  const get = async (path: string) => ({ metadata: { uid: path.split('/').at(-1), name: path.split('/').at(-1), namespace: 'payments', ownerReferences: path.endsWith('-scratch') ? [{ uid: 'u' }] : [] }, spec: path.endsWith('/old') ? { volumeName: 'pv-1' } : {} });
  const patch = vi.fn(async () => ({}));
  await claimVolumes({ get, patch } as unknown as KubeApi, pod, 'eu-1', new Map());
  const told = (name: string) => [`/api/v1/namespaces/payments/persistentvolumeclaims/${name}`, 'application/merge-patch+json', { metadata: { uid: name, annotations: { 'volume.kubernetes.io/selected-node': 'eu-1' } } }];
  expect(patch.mock.calls).toEqual([told('data-db-0'), told('db-0-scratch')]);
});

it('reads no more of a claim than ordinary ones have many times over, and says what to do', async () => {
  const get = vi.fn(() => Promise.reject(new KubeError('TooLong', 0, 'the answer has more')));
  await expect(volumeNodes({ get }, podWith(claim('data')), new Map())).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining('data has more than 65536 bytes') as string });
  expect(get.mock.calls).toEqual([[expect.stringMatching(/\/data$/), {}, 65_536]]);
});

describe('where volumes can be used', () => {
  const inZone = (zone: string) => ({ matchExpressions: [{ key: ZONE, operator: 'In', values: [zone] }] });
  const heard = (zone: string) => [{ matchExpressions: [{ key: `node/${ZONE}`, operator: 'In', values: [zone] }] }];
  const objects: Record<string, object> = {
    'persistentvolumeclaims/data': { spec: { volumeName: 'pv-a' } },
    'persistentvolumeclaims/logs': { spec: { volumeName: 'pv-a' } },
    'persistentvolumeclaims/shared': { spec: { volumeName: 'nfs' } },
    'persistentvolumeclaims/later': { spec: { storageClassName: 'waits' } },
    'persistentvolumeclaims/annotated': { metadata: { name: 'annotated', annotations: { 'volume.beta.kubernetes.io/storage-class': 'waits' } } },
    'persistentvolumeclaims/now': { spec: { storageClassName: 'immediate' } },
    'persistentvolumeclaims/by-hand': { spec: { storageClassName: '' } },
    'persistentvolumeclaims/choosy': { spec: { storageClassName: 'waits', selector: { matchExpressions: [{ key: 'a', operator: 'NotIn', values: Array<string>(129).fill('b') }] } } },
    'persistentvolumes/pv-a': { spec: { nodeAffinity: { required: { nodeSelectorTerms: [inZone('a')] } } } },
    'persistentvolumes/nfs': { spec: {} },
    'storageclasses/waits': { volumeBindingMode: 'WaitForFirstConsumer', allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: ['b'] }] }] },
    'storageclasses/immediate': { volumeBindingMode: 'Immediate' },
  };
  const get = async (path: string) => {
    const [plural, name] = path.split('/').slice(-2);
    return { metadata: { name, namespace: 'payments' }, ...objects[`${plural}/${name}`] };
  };
  const asked = (...names: string[]) => volumeNodes({ get } as unknown as KubeApi, podWith(...names.map(claim), { name: 'tmp', emptyDir: {} }), new Map());

  it.each<[string, string[], object[]]>([
    ['two of one zone', ['data', 'logs'], [heard('a')]],
    ['one that every node can use', ['shared'], []],
    ['one that is yet to be made', ['data', 'later'], [heard('a'), heard('b')]],
    ['one whose class an annotation names', ['annotated'], [heard('b')]],
  ])('%s', async (_name, claims, expected) => expect(await asked(...claims)).toEqual(expected));

  it('costs one look for each claim, however many volumes name it, and none where there are more than any node attaches', async () => {
    const look = vi.fn(get);
    const ask = (...volumes: object[]) => volumeNodes({ get: look } as unknown as KubeApi, podWith(...volumes), new Map());
    await ask(...Array.from({ length: 1_000 }, (_, index) => ({ ...claim('shared'), name: `v${index}` })));
    expect(look.mock.calls).toHaveLength(2);
    await expect(ask(...Array.from({ length: 129 }, (_, index) => claim(`c${index}`)))).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining('names 129 PersistentVolumeClaims') as string });
    expect(look.mock.calls).toHaveLength(2);
  });

  it('is not sought for a claim that would take long to compare with each volume', async () => {
    await expect(asked('choosy')).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining('more than 128 labels') as string });
  });

  it.each(['now', 'by-hand'])('is not known of a claim that nobody has made a volume for (%s)', async (name) => {
    await expect(asked(name)).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining(`kubectl describe pvc ${name} -n payments`) as string });
  });
});

describe('volumes that were made beforehand', () => {
  const on = (...nodes: string[]) => ({ required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: nodes }] }] } });
  const disk = (name: string, node: string, { phase = 'Available', ...spec }: { phase?: string; capacity?: object; accessModes?: string[]; claimRef?: object } = {}) => ({
    metadata: { name, resourceVersion: '7' },
    spec: { storageClassName: 'local', capacity: { storage: '16Gi' }, accessModes: ['ReadWriteOnce'], nodeAffinity: on(node), ...spec },
    status: { phase },
  });
  function stand(...items: object[]) {
    const spec = { storageClassName: 'local', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } };
    const answer = (path: string) => {
      const [plural, name] = path.split('/').slice(-2);
      if (plural === 'storageclasses') return { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
      if (plural === 'nodes') return { metadata: { name, labels: { 'kubernetes.io/hostname': name } } };
      return name === 'persistentvolumes' ? { items } : { metadata: { name, namespace: 'payments', uid: name }, spec, status: { phase: patch.mock.calls.length > 0 ? 'Bound' : 'Pending' } };
    };
    const patch = vi.fn(async () => ({}));
    return { api: { get: async (path: string) => answer(path), patch } as unknown as KubeApi, patch };
  }
  const others = [disk('bound', 'eu-1', { phase: 'Bound' }), disk('small', 'eu-1', { capacity: { storage: '1Gi' } }), disk('shared', 'eu-1', { accessModes: ['ReadWriteMany'] }), disk('kept', 'eu-1', { claimRef: {} }), disk('juicefs', 'eu-1', { capacity: { storage: '10Pi' }, accessModes: ['ReadWriteMany'] })];

  it('can be used from the nodes that have one which suits', async () => {
    const { api } = stand(...others, disk('a', 'eu-2'), disk('b', 'us-1'), disk('c', 'eu-2'));
    expect(await volumeNodes(api, podWith(claim('data')), new Map())).toEqual([[{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['eu-2', 'us-1'] }] }]]);
  });

  it('can be used from the nodes that have one for each of the claims', async () => {
    const { api } = stand(disk('a', 'eu-1'), disk('b', 'eu-2'), disk('c', 'eu-2'), disk('d', 'us-1'), disk('e', 'us-1'));
    const two = podWith(claim('data'), claim('logs'));
    expect(await volumeNodes(api, two, new Map([['d', 'somebody']]))).toEqual([[{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['eu-2'] }] }]]);
    const message = "no node has a free PersistentVolume of StorageClass local for each of the pod's 2 PersistentVolumeClaims: data, logs";
    await expect(volumeNodes(api, two, new Map([['d', 'somebody'], ['b', 'somebody']]))).rejects.toMatchObject({ code: 'VolumePending', message });
  });

  it('are found on hundreds of nodes, as many as the ledger takes in one list', async () => {
    const [terms] = await volumeNodes(stand(...Array.from({ length: 300 }, (_, index) => disk(`d${index}`, `n${index}`))).api, podWith(claim('data')), new Map());
    expect(terms!.map(({ matchExpressions }) => matchExpressions![0]!.values!.length)).toEqual([128, 128, 44]);
  });

  it('are all taken or none: a node with too few keeps nothing of the pod', async () => {
    const { api, patch } = stand(disk('a', 'eu-1'), disk('b', 'eu-2'));
    const taken = new Map<string, string>();
    await expect(claimVolumes(api, podWith(claim('data'), claim('logs')), 'eu-1', taken)).rejects.toMatchObject({ code: 'VolumePending' });
    expect([patch.mock.calls, taken.size]).toEqual([[], 0]);
  });

  it('are taken on the pod\'s node, the smallest first and none twice', async () => {
    const { api, patch } = stand(...others, disk('elsewhere', 'us-1'), disk('large', 'eu-1', { capacity: { storage: '1Ti' } }), disk('right', 'eu-1'));
    const taken = new Map<string, string>();
    await Promise.all(['data', 'logs'].map((name) => claimVolumes(api, podWith(claim(name)), 'eu-1', taken)));
    const kept = (volume: string, name: string) => [
      `/api/v1/persistentvolumes/${volume}`,
      'application/merge-patch+json',
      { metadata: { resourceVersion: '7', annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } }, spec: { claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'payments', name, uid: name } } },
    ];
    expect(patch.mock.calls).toEqual([kept('right', 'data'), kept('large', 'logs')]);
    await expect(claimVolumes(api, podWith(claim('more')), 'eu-1', taken)).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringMatching(/more finds no free PersistentVolume of StorageClass local on node eu-1/) as string });
  });

  it('are of the class that their annotation names, whatever their spec says', async () => {
    const annotated = (node: string, named: string, storageClassName: string) => ({ ...disk(node, node), metadata: { name: node, annotations: { 'volume.beta.kubernetes.io/storage-class': named } }, spec: { ...disk(node, node).spec, storageClassName } });
    const { api } = stand(annotated('eu-1', 'other', 'local'), annotated('eu-2', 'local', 'other'));
    expect(await volumeNodes(api, podWith(claim('data')), new Map())).toEqual([on('eu-2').required.nodeSelectorTerms]);
  });

  const forData = { namespace: 'payments', name: 'data' };
  it.each([
    ['by a person', { claimRef: forData }, 'us-1'],
    ['by a former leader', { claimRef: { ...forData, uid: 'data' }, phase: 'Bound' }, 'us-1'],
    ['but for a former one of its name', { claimRef: { ...forData, uid: 'former' }, phase: 'Released' }, 'eu-1'],
    ['but in another namespace', { claimRef: { ...forData, namespace: 'shop' } }, 'eu-1'],
    ['but of other attributes', { claimRef: forData, volumeAttributesClassName: 'gold' }, 'eu-1'],
    ['but too small', { claimRef: forData, capacity: { storage: '1Gi' } }, 'eu-1'],
  ])('say where a pod goes if one is kept for its claim: %s', async (_how, kept, node) => {
    const { api } = stand(disk('free', 'eu-1'), disk('kept', 'us-1', kept));
    expect(await volumeNodes(api, podWith(claim('data')), new Map())).toEqual([on(node).required.nodeSelectorTerms]);
  });

  it('are not taken for a claim that one is kept for, whose pod waits until the two are bound', async () => {
    const { api, patch } = stand(disk('free', 'eu-1'), disk('other', 'us-1'), disk('kept', 'us-1', { claimRef: forData }));
    await expect(claimVolumes(api, podWith(claim('data')), 'eu-1', new Map())).rejects.toThrow('cannot be used on node eu-1');
    const get = vi.spyOn(api, 'get');
    await expect(claimVolumes(api, podWith(claim('data')), 'us-1', new Map())).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining('has not bound them yet') as string });
    expect(get.mock.calls.filter(([path]) => path.endsWith('/data'))).toHaveLength(2);
    expect(patch).not.toHaveBeenCalled();
  });

  it('keep a pod from its node if the claim was bound to one elsewhere in the same moment', async () => {
    const { api, patch } = stand(disk('a', 'eu-1'));
    const after = (path: string) => (path.endsWith('/far') ? disk('far', 'us-1') : { metadata: { name: 'data' }, spec: { volumeName: 'far' }, status: { phase: 'Bound' } });
    const get = async (path: string) => (patch.mock.calls.length > 0 && path.includes('/persistentvolume') ? after(path) : api.get(path));
    await expect(claimVolumes({ get, patch } as unknown as KubeApi, podWith(claim('data')), 'eu-1', new Map())).rejects.toThrow('cannot be used on node eu-1');
  });

  it('are waited for when none suits', async () => {
    await expect(volumeNodes(stand(...others).api, podWith(claim('data')), new Map())).rejects.toMatchObject({ code: 'VolumePending', message: expect.stringContaining('finds no free PersistentVolume') as string });
  });
});

it('a claim that is not there is named', async () => {
  const api = { get: () => Promise.reject(new KubeError('NotFound', 404, 'GET …: not found')) } as unknown as KubeApi;
  await expect(volumeNodes(api, podWith(claim('data')), new Map())).rejects.toMatchObject({ code: 'VolumePending', message: "there is no PersistentVolumeClaim data in the pod's namespace: create it" });
});

it.each([
  ['is being deleted, which a pod that uses it would keep up', claim('data'), { deletionTimestamp: '2026-12-24T00:00:00Z' }, 'PersistentVolumeClaim data is being deleted'],
  ['was made for the pod that had its name before', { name: 'scratch', ephemeral: {} }, { ownerReferences: [{ uid: 'before' }] }, 'PersistentVolumeClaim db-0-scratch was made for another pod'],
])('a claim that %s is not taken', async (_what, volume, metadata, message) => {
  const patch = vi.fn();
  const api = { get: async () => ({ metadata: { name: 'x', namespace: 'payments', ...metadata }, spec: { volumeName: 'pv' } }), patch } as unknown as KubeApi;
  const refused = { code: 'VolumePending', message: expect.stringContaining(message) as string };
  await expect(volumeNodes(api, podWith(volume), new Map())).rejects.toMatchObject(refused);
  await expect(claimVolumes(api, podWith(volume), 'eu-1', new Map())).rejects.toMatchObject(refused);
  expect(patch).not.toHaveBeenCalled();
});

describe('a claim that several pods name', () => {
  const onFirst = { required: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['eu-1'] }] }] } };
  function stand({ annotations = {}, ...rest }: { annotations?: object; spec: object; status?: object }) {
    const objects: Record<string, object> = {
      persistentvolumeclaims: { metadata: { name: 'data', namespace: 'payments', uid: 'c', resourceVersion: '7', annotations }, ...rest },
      persistentvolumes: { spec: { nodeAffinity: onFirst } },
      storageclasses: { volumeBindingMode: 'WaitForFirstConsumer' },
    };
    const patch = vi.fn(async (..._given: unknown[]) => ({}));
    return { patch, api: { get: async (path: string) => objects[path.split('/').at(-2)!] ?? { metadata: { name: path.split('/').at(-1) } }, patch } as unknown as KubeApi };
  }
  const pod = podWith(claim('data'));
  const other = { ...pod, metadata: { ...pod.metadata, name: 'db-1', uid: 'other' } };

  it('keeps a pod from a node that cannot reach the volume which another chose', async () => {
    const { api } = stand({ spec: { volumeName: 'pv' } });
    await claimVolumes(api, pod, 'eu-1', new Map());
    await expect(claimVolumes(api, pod, 'eu-2', new Map())).rejects.toThrow('cannot be used on node eu-2');
  });

  it('has its volume made for the first node alone; the other pods go there', async () => {
    const fresh = stand({ spec: { storageClassName: 'waits' } });
    await claimVolumes(fresh.api, pod, 'eu-1', new Map());
    expect(fresh.patch.mock.calls[0]![2]).toMatchObject({ metadata: { resourceVersion: '7' } });
    const { api, patch } = stand({ annotations: { 'volume.kubernetes.io/selected-node': 'eu-1' }, spec: { storageClassName: 'waits' } });
    await claimVolumes(api, pod, 'eu-1', new Map());
    await expect(claimVolumes(api, other, 'eu-2', new Map())).rejects.toThrow('is being made for node eu-1');
    expect(await volumeNodes(api, other, new Map())).toEqual([[{ matchExpressions: [{ key: 'field:metadata.name', operator: 'In', values: ['eu-1'] }] }]]);
    expect(patch).not.toHaveBeenCalled();
  });

  it('lets only one at a time ask for a place if it is ReadWriteOncePod, or the others would hold room', async () => {
    const { api } = stand({ spec: { volumeName: 'pv', accessModes: ['ReadWriteOncePod'] } });
    const users = new ClaimUsers(() => [pod, other]);
    await volumeNodes(api, pod, new Map(), users);
    users.giveUp(other);
    await expect(volumeNodes(api, other, new Map(), users)).rejects.toThrow('pod db-0 uses it');
    users.giveUp(pod);
    await expect(volumeNodes(api, other, new Map(), users)).resolves.toHaveLength(1);
  });

  it('is not used while it only names a volume', async () => {
    await expect(volumeNodes(stand({ spec: { volumeName: 'pv' }, status: { phase: 'Pending' } }).api, pod, new Map())).rejects.toThrow('names PersistentVolume pv, and is Pending');
  });

  it('is used by one at a time if it is ReadWriteOncePod', async () => {
    const { api } = stand({ spec: { volumeName: 'pv', accessModes: ['ReadWriteOncePod'] } });
    let pods = [pod, other];
    const [sole, restarted] = [new ClaimUsers(() => pods), new ClaimUsers(() => pods)];
    const bound = await Promise.allSettled(pods.map((one) => claimVolumes(api, one, 'eu-1', new Map(), sole)));
    expect(bound).toMatchObject([{ status: 'fulfilled' }, { reason: { message: 'PersistentVolumeClaim data is ReadWriteOncePod, and pod db-0 uses it' } }]);
    pods = [{ ...pod, spec: { ...pod.spec, nodeName: 'eu-1' } }, other];
    await expect(volumeNodes(api, other, new Map(), restarted)).rejects.toThrow('pod db-0 uses it');
    pods = [{ ...pods[0]!, status: { phase: 'Succeeded' } }, other];
    await expect(claimVolumes(api, other, 'eu-1', new Map(), sole)).resolves.toBeUndefined();
  });
});

it.each([['Gt', true], ['Lt', false]])('a volume for nodes of a generation %s 3 is reached from one of generation 5: %s', (operator, isReached) => {
  const volume = { metadata: { name: 'pv' }, spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'generation', operator, values: ['3'] }] }] } } } };
  expect(isReachedFrom(volume, { metadata: { name: 'eu-1', labels: { generation: '5' } } })).toBe(isReached);
});

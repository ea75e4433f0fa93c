// Whose objects a page of a list has, also where the API server cannot put them into JSON: it keeps them as protobuf, so that always works.
import protobuf from 'protobufjs/minimal.js';
import type { KubeApi, Query } from './kubeApi.js';

const METADATA_LIST = 'application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
/** "k8s\0" */
const MAGIC_BYTES = 4;
/** Unknown.raw, PartialObjectMetadataList.items, PartialObjectMetadata.metadata, ObjectMeta.namespace (generated.proto of k8s.io/apimachinery). */
const WAY_TO_NAMESPACE = [2, 2, 1, 3];

function fieldsOf(message: Uint8Array, number: number): Uint8Array[] {
  const found: Uint8Array[] = [];
  for (const reader = protobuf.Reader.create(message); reader.pos < reader.len; ) {
    const tag = reader.uint32();
    if (tag >>> 3 === number) found.push(reader.bytes());
    else reader.skipType(tag & 7);
  }
  return found;
}

/** Each once. Rejects with KubeError, 'TooLong' beyond `longest` bytes. */
export async function namespacesOnPage(api: Pick<KubeApi, 'bytes'>, collection: string, query: Query, longest?: number): Promise<string[]> {
  const answer = await api.bytes(collection, query, METADATA_LIST, longest);
  const names = WAY_TO_NAMESPACE.reduce<Uint8Array[]>((messages, number) => messages.flatMap((message) => fieldsOf(message, number)), [answer.subarray(MAGIC_BYTES)]);
  return [...new Set(names.map((name) => Buffer.from(name).toString()))];
}

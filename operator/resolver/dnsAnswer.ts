// Answers DNS questions for services: A and AAAA for their addresses, SRV with ports and weights; pure but for the order of addresses.
import { isIPv4, isIPv6 } from 'node:net';
import { encodingLength, TRUNCATED_RESPONSE, type Answer, type OptAnswer, type Packet } from 'dns-packet';
import { endpointAddress } from './endpointAddress.js';
import type { Resolved, Target } from './serviceTable.js';

export const ZONE = 'svc.enc.local';
/** Seconds: a change is to be seen within one. */
const TTL = 1;
const AUTHORITATIVE = 1 << 10;
const SERVFAIL = 2;
const NXDOMAIN = 3;
const REFUSED = 5;

interface Place {
  host: string;
  port: number;
  weight: number;
}

function placeOf({ url, weight }: Target): Place | undefined {
  const { host = '', port = 0 } = endpointAddress(url) ?? {};
  return isIPv4(host) || isIPv6(host) ? { host, port, weight } : undefined;
}

/** What a name has before the zone's, SRV's _port._proto left out; undefined for names outside the zone. */
function labelsIn(name: string): string[] | undefined {
  const lower = `.${name.toLowerCase().replace(/\.$/, '')}`;
  return lower.endsWith(`.${ZONE}`) ? lower.slice(0, -ZONE.length - 1).split('.').filter((label) => label !== '' && !label.startsWith('_')) : undefined;
}

/** namespace/name of name.namespace.svc.enc.local; undefined for names of no service. */
export function serviceOf(name: string): string | undefined {
  const labels = labelsIn(name);
  return labels?.length === 2 ? `${labels[1]}/${labels[0]}` : undefined;
}

const ADDRESSES = 'ip/';
/** No label begins or ends with a hyphen (RFC 1123, 2.1). */
const addressName = ({ host }: Place) => `${host.replace(/^:/, '0:').replace(/:$/, ':0').replaceAll(/[.:]/g, '-')}.ip.${ZONE}`;
/** What SRV's targets are the names of, as Kubernetes' DNS answers for pods. */
function addressIn(serviceId: string): Place | undefined {
  if (!serviceId.startsWith(ADDRESSES)) return undefined;
  const written = serviceId.slice(ADDRESSES.length);
  const host = ['.', ':'].map((dot) => written.replaceAll('-', dot)).find((one) => isIPv4(one) || isIPv6(one));
  return host === undefined ? undefined : { host, port: 0, weight: 1 };
}
const addressRecord = (name: string, { host }: Place): Answer => ({ type: isIPv4(host) ? 'A' : 'AAAA', name, ttl: TTL, data: host });

/** By lot: most clients call the first address alone, so each is first as often as its share says. */
const drawn = (places: readonly Place[], random: () => number): Place[] =>
  places.map((place) => ({ place, lot: -Math.log(1 - random()) / place.weight })).toSorted((a, b) => a.lot - b.lot).map(({ place }) => place);

function placesOf(serviceId: string, resolve: (serviceId: string) => Resolved | undefined): Place[] | undefined {
  const address = addressIn(serviceId);
  // First: whoever has a namespace named ip could take the calls for any address.
  return address ? [address] : resolve(serviceId)?.targets.flatMap((target) => placeOf(target) ?? []);
}

/** For one question; a packet with none or several is refused. `resolve` undefined: nothing is known yet, and the client asks another server. */
export function dnsAnswer({ id = 0, questions = [] }: Packet, resolve: ((serviceId: string) => Resolved | undefined) | undefined, random: () => number = Math.random): Packet {
  const [question] = questions;
  const answer = (rcode: number, answers: Answer[] = [], additionals: Answer[] = []): Packet => ({ type: 'response', id, flags: AUTHORITATIVE | rcode, questions, answers, additionals });
  const labels = questions.length === 1 && question ? labelsIn(question.name) : undefined;
  if (!question || !labels) return answer(REFUSED);
  if (!resolve) return answer(SERVFAIL);
  const serviceId = serviceOf(question.name);
  // The zone and its namespaces have names below them. A refusal would end a client's search, though another domain of its list has the name.
  if (serviceId === undefined) return answer(labels.length < 2 ? 0 : NXDOMAIN);
  const places = placesOf(serviceId, resolve);
  if (!places) return answer(NXDOMAIN);
  if (question.type === 'SRV') {
    const records = places.map((place): Answer => ({ type: 'SRV', name: question.name, ttl: TTL, data: { priority: 0, weight: place.weight, port: place.port, target: addressName(place) } }));
    return answer(0, records, places.map((place) => addressRecord(addressName(place), place)));
  }
  const wanted = places.filter(({ host }) => (question.type === 'A' ? isIPv4(host) : question.type === 'AAAA' && isIPv6(host)));
  const hosts = [...new Map(drawn(wanted, random).map((place) => [place.host, place])).values()];
  return answer(0, hosts.map((place) => addressRecord(question.name, place)));
}

/** Every client takes so much over UDP; one that says so takes more, up to what no network splits. */
const [LEAST_BYTES, MOST_BYTES] = [512, 1_232];

/** An answer as it goes over UDP: without the addresses of SRV's targets where they do not fit, else empty, for the client asks again over TCP. */
export function overUdp(answer: Packet, { additionals = [] }: Packet): Packet {
  const asked = additionals.find((record): record is OptAnswer => record.type === 'OPT');
  const opt: OptAnswer[] = asked ? [{ type: 'OPT', name: '.', udpPayloadSize: MOST_BYTES, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options: [] }] : [];
  const room = Math.min(MOST_BYTES, Math.max(LEAST_BYTES, asked?.udpPayloadSize ?? 0));
  const whole = { ...answer, additionals: [...(answer.additionals ?? []), ...opt] };
  const short = { ...answer, additionals: opt };
  const empty = { ...short, answers: [], flags: (answer.flags ?? 0) | TRUNCATED_RESPONSE };
  return [whole, short].find((packet) => encodingLength(packet) <= room) ?? empty;
}

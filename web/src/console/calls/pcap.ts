// Writes the SIP messages of a trace as a pcap file. The bytes are those of `tandem call trace --pcap`, and
// crates/sip/sip-trace/src/pcap.rs describes the format.
import type {CallTrace, SipMessage} from "../api/messages";

const MAGIC_NANOSECONDS = 0xa1b23c4d;
const SNAP_LENGTH = 1 << 18;
const LINKTYPE_RAW = 101;
const MAX_SEGMENT_LENGTH = 1460;
const MAX_DATAGRAM_LENGTH = 65_507;
const FIRST_SEQUENCE = 1;
const HOPS = 64;
const TCP = 6;
const UDP = 17;
/** PSH and ACK (RFC 9293 §3.1). */
const TCP_FLAGS = 0x18;
const IPV4_MAPPED_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];
const NANOS_PER_SECOND = 1_000_000_000n;

type Octets = number[];

interface Endpoint {
  ip: Octets;
  port: number;
}

/** Both addresses are of the same family. */
interface Flow {
  source: Endpoint;
  destination: Endpoint;
}

const u16 = (value: number) => [(value >>> 8) & 0xff, value & 0xff];
const u32 = (value: number) => [...u16(value >>> 16), ...u16(value)];
const littleEndian = (values: number[]) => values.flatMap((value) => u32(value).reverse());

function parseIpv6(text: string): Octets {
  // The URL parser turns an embedded IPv4 address into groups. It refuses a zone.
  const groups = new URL(`http://[${text.replace(/%.*/, "")}]`).hostname.slice(1, -1);
  const [head, tail = []] = groups.split("::").map((half) => half.split(":").filter(Boolean));
  const zeros = Array<string>(8 - head.length - tail.length).fill("0");
  return [...head, ...zeros, ...tail].flatMap((group) => u16(parseInt(group, 16)));
}

function parseEndpoint(address: string): Endpoint {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon);
  const ip = host.startsWith("[") ? parseIpv6(host.slice(1, -1)) : host.split(".").map(Number);
  return {ip, port: Number(address.slice(colon + 1))};
}

function flowOf({sent, local, peer}: SipMessage): Flow {
  const ends = (sent ? [local, peer] : [peer, local]).map(parseEndpoint);
  const isMixed = ends[0].ip.length !== ends[1].ip.length;
  const [source, destination] = ends.map(({ip, port}) => ({
    ip: isMixed && ip.length === 4 ? [...IPV4_MAPPED_PREFIX, ...ip] : ip,
    port,
  }));
  return {source, destination};
}

/** The Internet checksum (RFC 1071). */
function checksum(octets: Octets) {
  let sum = octets.reduce((sum, octet, index) => sum + (index % 2 ? octet : octet << 8), 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return ~sum & 0xffff;
}

/** The checksum of the pseudo-header and the payload (RFC 9293 §3.1, RFC 8200 §8.1). */
const payloadChecksum = ({source, destination}: Flow, protocol: number, payload: Octets) =>
  checksum([...source.ip, ...destination.ip, 0, protocol, ...u16(payload.length), ...payload]);

const portsOf = ({source, destination}: Flow) => [...u16(source.port), ...u16(destination.port)];

function ipPacket({source, destination}: Flow, protocol: number, payload: Octets) {
  const addresses = [...source.ip, ...destination.ip];
  if (source.ip.length > 4) return [0x60, 0, 0, 0, ...u16(payload.length), protocol, HOPS, ...addresses, ...payload];
  // Version and header length, total length, identification, "don't fragment".
  const head = [0x45, 0, ...u16(20 + payload.length), 0, 0, 0x40, 0, HOPS, protocol];
  return [...head, ...u16(checksum([...head, ...addresses])), ...addresses, ...payload];
}

function udpPacket(flow: Flow, octets: Octets) {
  const head = [...portsOf(flow), ...u16(8 + octets.length)];
  // A checksum of 0 would mean that there is none (RFC 768).
  const sum = payloadChecksum(flow, UDP, [...head, 0, 0, ...octets]) || 0xffff;
  return ipPacket(flow, UDP, [...head, ...u16(sum), ...octets]);
}

/** `sequences` has the next sequence number of each direction, and is advanced. */
function tcpPackets(flow: Flow, octets: Octets, sequences: Map<string, number>) {
  const there = JSON.stringify([flow.source, flow.destination]);
  const acknowledged = sequences.get(JSON.stringify([flow.destination, flow.source])) ?? FIRST_SEQUENCE;
  const packets: Octets[] = [];
  for (let offset = 0; offset < octets.length; offset += MAX_SEGMENT_LENGTH) {
    const part = octets.slice(offset, offset + MAX_SEGMENT_LENGTH);
    const sequence = sequences.get(there) ?? FIRST_SEQUENCE;
    sequences.set(there, sequence + part.length);
    const head = [...portsOf(flow), ...u32(sequence), ...u32(acknowledged), 5 << 4, TCP_FLAGS, 0xff, 0xff];
    const sum = payloadChecksum(flow, TCP, [...head, 0, 0, 0, 0, ...part]);
    packets.push(ipPacket(flow, TCP, [...head, ...u16(sum), 0, 0, ...part]));
  }
  return packets;
}

function packetsOf(message: SipMessage, sequences: Map<string, number>) {
  const flow = flowOf(message);
  const octets = Array.from(atob(message.octets), (octet) => octet.charCodeAt(0));
  // TLS and WebSocket become UDP, because readers would not find SIP in a stream on their ports.
  return message.transport === "TCP"
    ? tcpPackets(flow, octets, sequences)
    : [udpPacket(flow, octets.slice(0, MAX_DATAGRAM_LENGTH))];
}

export function pcapOf({entries}: CallTrace) {
  const sequences = new Map<string, number>();
  const records = entries.flatMap(({message, unix_nanos}) => {
    const time = [BigInt(unix_nanos) / NANOS_PER_SECOND, BigInt(unix_nanos) % NANOS_PER_SECOND].map(Number);
    const packets = message ? packetsOf(message, sequences) : [];
    return packets.flatMap((packet) => [...littleEndian([...time, packet.length, packet.length]), ...packet]);
  });
  // Version 2.4, and neither a time zone nor an accuracy.
  const header = littleEndian([MAGIC_NANOSECONDS, 0x0004_0002, 0, 0, SNAP_LENGTH, LINKTYPE_RAW]);
  return Uint8Array.from([...header, ...records]);
}

// The messages of the API as protobuf's JSON writes them, with the fields that the page uses. The
// files in proto/conclave describe the fields.

/** A 64-bit number. JSON has it as text. */
export type Int64 = string;
export type Base64 = string;
export type ItemError = { code: string; message: string };

export interface SessionState {
  hasLogins: boolean;
  hasSignOn: boolean;
  isReady: boolean;
  user: string;
  isReadOnly: boolean;
  proof: string;
  version: string;
  bootstrap: string;
  schemaRegistry: string;
}

export type Partition = { partition: number; leader: number; replicas: number[]; isr: number[] };
export type Topic = { name: string; topicId: Base64; partitions: Partition[] };
export type Move = { topic: string; partition: number; adding: number[]; removing: number[] };
export interface Placement {
  version: string;
  brokers: { brokerId: number; endpoint: string; rack: string }[];
  topics: Topic[];
  moves: Move[];
}

export interface Finding {
  what: string;
  cause: string;
  nextStep: string;
  isWarning: boolean;
  partitions: { topic: string; partitions: number[] }[];
}
export type Health = { findings: Finding[]; brokers: number; controllers: number; topics: number; partitions: number };

export type QuorumMember = { nodeId: number; directoryId: Base64; endpoint: string; state: string };
export type Quorum = { leaderId: number; term: Int64; voters: QuorumMember[]; observers: QuorumMember[] };
export type Broker = { brokerId: number; endpoint: string; rack: string; state?: string; isDecommissioned?: boolean };

export type Directory = { path: string; state: string; problem: string; totalBytes: Int64; freeBytes: Int64 };
export type Traffic = { receivedBytes: Int64; receivedRecords: Int64; sentBytes: Int64 };
export interface BrokerState {
  brokerId: number;
  error?: ItemError;
  description?: {
    directories: Directory[];
    traffic: Traffic[];
    produceDurations?: { bounds: number[]; counts: Int64[]; sumSeconds: number };
  };
}

export type PartitionUsage = { partition: number; logStartOffset?: Int64; highWatermark?: Int64; sizeBytes?: Int64 };
export interface TopicUsage {
  name: string;
  startOffsets: Int64;
  endOffsets: Int64;
  silentPartitions: number;
  sizeBytes?: Int64;
  traffic?: Traffic;
  partitions: PartitionUsage[];
}
export type TopicUsages = { topics: TopicUsage[]; countedBrokers: number[] };

export type Setting = { key: string; value: string; origin: string; defaultValue: string; documentation: string };
export interface TopicSettings {
  name: string;
  error?: ItemError;
  configs: Setting[];
  configsError?: ItemError;
  sourceClusterId?: string;
}

export interface Quota {
  entity: { user?: string; clientId?: string };
  produceBytesPerSecond: Int64;
  fetchBytesPerSecond: Int64;
  requestsPerSecond: Int64;
}

export interface GroupSummary {
  name: string;
  state: string;
  members: number;
  topics: string[];
  lag?: Int64;
  lagNote: string;
  isLagPartial: boolean;
  type: string;
}
export interface Member {
  memberId: string;
  instanceId: string;
  clientId: string;
  clientHost: string;
  isClassic: boolean;
  assignment: { topic: string; partitions: number[] }[];
}
export interface PartitionLag {
  topic: string;
  partition: number;
  committed?: Int64;
  leaderEpoch?: number;
  highWatermark?: Int64;
  lag?: Int64;
  lagMs?: Int64;
}
export interface SharePartition {
  topic: string;
  partition: number;
  error?: ItemError;
  waiting: Int64;
  locked: Int64;
  delayed: Int64;
  archiving: Int64;
  oldestAgeMs?: Int64;
  totals?: { accepted: Int64; deadLetters: Int64; discarded: Int64; deleted: Int64 };
  deadLetterProblem: string;
}
export interface DeadLetter {
  id: string;
  unixMs: Int64;
  origin: string;
  attempts: number;
  error: string;
  value: string;
}
export interface DeadLetterList {
  topic: string;
  letters: DeadLetter[];
  left: Int64;
  deliveryLimit: number;
  retryDelayMs: Int64;
}
export interface GroupDetails {
  summary: GroupSummary;
  description: { coordinator: number; type: string; members: Member[] };
  partitions: PartitionLag[];
  sharePartitions: SharePartition[];
  /** Only a share group has it. */
  shareSum?: SharePartition;
}

export interface OffsetResult {
  topic: string;
  partition: number;
  error?: ItemError;
  offset: Int64;
  leaderEpoch: number;
  logStartOffset: Int64;
  highWatermark: Int64;
  lastStableOffset?: Int64;
}

export type DecodedPart = { schemaId: string; problem: string; format: string; json: Base64 };
export interface FoundRecord {
  record: {
    key?: Base64;
    value?: Base64;
    headers: { key: string; value?: Base64 }[];
    timestampMs: Int64;
    offset: Int64;
  };
  valueBytes: Int64;
  isShortened: boolean;
  decodedKey?: DecodedPart;
  decodedValue?: DecodedPart;
}
export type OffsetRange = { partition: number; begin: Int64; end: Int64; window: Int64 };
export interface RangeResult {
  rest: OffsetRange;
  records: FoundRecord[];
  reachedTimestampMs?: Int64;
  error?: ItemError;
  unreadable: string;
}
export type ReadResponse = { ranges: RangeResult[]; fetchedBytes: Int64 };

export interface Transaction {
  transactionalId: string;
  state: string;
  timeoutMs: number;
  startedUnixMs?: Int64;
  ageMs?: Int64;
  coordinator: number;
  markerError: string;
  partitions: { topic: string; partition: number }[];
  groups: string[];
}

export interface MoveProgress {
  topic: string;
  partition: number;
  reason: string;
  from: number[];
  to: number[];
  directory: string;
  totalBytes: Int64;
  copiedBytes: Int64;
  waitingFor: string;
}
export interface BrokerLoad {
  brokerId: number;
  rack: string;
  state: string;
  replicas: number;
  leaders: number;
  bytes: Int64;
  bytesPerSecond: Int64;
  diskPercent?: number;
}
export interface Balance {
  pause: string;
  isPausedByOperator: boolean;
  bytesPerSecond: Int64;
  goals: { reason: string; running: number; planned: number; blocked: number; isMet: boolean }[];
  brokers: BrokerLoad[];
  running: MoveProgress[];
  planned: MoveProgress[];
  blocked: { cause: string; nextStep: string; partitions: number }[];
  decommissions: { brokerId: number; directory: string; replicas: number; remainingReplicas: number }[];
  remainingBytes: Int64;
  remainingSeconds?: Int64;
}

export interface BucketReport {
  uploads: { lagBytes: Int64; lagMs: Int64 }[];
  requests: Record<string, Int64>;
  errors: Record<string, Int64>;
  writtenBytes: Int64;
  readBytes: Int64;
}
export type BucketTopic = { name: string; use: "NONE" | "TIERED" | "BACKUP" | "DRAINING"; bytes: Int64 };
export interface BucketStatus {
  bucket?: { url: string };
  topics: BucketTopic[];
  brokers: Record<string, BucketReport>;
  findings: Finding[];
}

export interface LinkProgress {
  sourceOffsets: Int64;
  lag: Int64;
  lagMs: Int64;
  bytesPerSecond: number;
  remainingMs?: Int64;
  unknownPartitions: number;
}
export interface LinkedTopic {
  name: string;
  state: "COPYING" | "STARTING" | "FAILING" | "PAUSED" | "STOPPED" | "PROMOTED";
  progress?: LinkProgress;
  partitions: { partition: number; problem: string }[];
}
export type LinkedGroup = { name: string; hasMembersAtSource: boolean; hasMoved: boolean; differingPartitions: number };
export interface LinkStatus {
  link: { name: string; bootstrap: string[]; isFinished: boolean; settings?: { isPaused?: boolean } };
  topics: LinkedTopic[];
  progress?: LinkProgress;
  sync?: { problem: string; omissions: string[]; groups: LinkedGroup[] };
  copiedAcls: number;
  findings: Finding[];
}

export type User = { name: string; credentials: { mechanism: string }[]; roles: string[] };
export interface Acl {
  resourceType: string;
  name: string;
  prefixed: boolean;
  principal: string;
  host: string;
  operation: string;
  deny: boolean;
}

export interface Client {
  user: string;
  clientId: string;
  address: string;
  library: string;
  protocol: string;
  isRemainder: boolean;
  perSecond: Record<"load" | "requests" | "errors" | "throttled" | "producedBytes" | "fetchedBytes", number>;
  topics: { name: string }[];
  waste: { kind: string; advice: string }[];
}

export interface Clients {
  clients: Client[];
  omittedClients: number;
  failedBrokers: { brokerId: number; error: { message: string } }[];
}

/** The parts of the REST API's documents that the console reads; see /openapi.json. */

export type Vector = number[] | { indices: number[]; values: number[] };

export interface VectorRecord {
  id: unknown;
  attributes?: Record<string, unknown>;
  vectors?: Record<string, Vector | null>;
}

export interface Highlight {
  start: number;
  end: number;
}

/** That of a hybrid search has a score, and any other a distance. */
export interface Neighbor extends VectorRecord {
  distance?: number | string;
  score?: number;
  highlights?: Record<string, Highlight[]>;
}

/** A sparse field has no dimension. */
export interface VectorField {
  dimension?: number;
  metric?: string;
  nullable?: boolean;
  index?: string;
  quantization?: string;
  recallTarget?: number;
  hnsw?: { m: number; efConstruction: number; efSearch: number };
}

export interface Definition {
  name: string;
  id?: string;
  shards?: number;
  vectors: Record<string, VectorField>;
  sparse?: Record<string, VectorField>;
  attributes?: Record<string, string>;
  columns?: string[];
  primaryKey?: string[];
  partitionKey?: string;
  versionField?: string;
  notNull?: string[];
  comments?: Record<string, string>;
  properties?: Record<string, string>;
}

export interface Statistics {
  records: number;
  deletedRows: number;
  segments: number;
  bytes: number;
  fields: Record<string, { memory: Record<string, number>; triedRecall: number }>;
}

export interface Description {
  attachment?: { location: string; version: number; failure?: string };
  collection: Definition;
  statistics: Statistics;
  members?: { cluster: string; collection: string }[];
}

export interface SearchResult {
  neighbors: Neighbor[];
  distanceComputations: number;
  explanation?: { segments: SegmentExplanation[] };
}

export interface SegmentExplanation {
  shard: number;
  segment: number;
  records: number;
  matching: number;
  plan: {
    way: string;
    costs: { way: string; distances: number }[];
    width?: { ef?: number; recall?: number; observedRecall?: number; observedAt?: string };
  };
  work: { distanceComputations: number; filterMicros: number; searchMicros: number };
}

export interface Writers {
  writers: { writer: string; number: number; epoch: number; idleMillis?: number }[];
  staged?: { batches: number; bytes: number; oldestMillis: number };
}

export interface Log {
  name: string;
  leader?: string;
  committed: number;
  applied: number;
  failure?: string;
}

export interface Member {
  name: string;
  address: string;
  self: boolean;
  heardSecondsAgo?: number;
  drained?: boolean;
  zone?: string;
}

export interface Placement {
  collection: string;
  shard: number;
  nodes: string[];
  joining?: string[];
  leaving?: string[];
}

export interface Cluster {
  name?: string;
  nodes: Member[];
  logs: Log[];
  shards?: Placement[];
  splits?: { collection: string; shards: number }[];
}

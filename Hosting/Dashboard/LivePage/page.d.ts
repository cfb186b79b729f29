// The types of the page's scripts. The views mirror the C# records of the same names. Properties that are null in C# are omitted.

type Severity = 'neutral' | 'success' | 'warning' | 'error';
type Headline = { severity: Severity; text: string };
type Notice = { name: string; reason: string };
type NoticesByFault = Record<string, Notice[]>;

interface StateMessage {
  topologies?: TopologyView[];
  drills?: DrillView[];
  experiment?: ExperimentView;
  skips?: NoticesByFault;
  risks?: NoticesByFault;
}

interface TopologyView {
  name: string;
  tagline: string;
  status: string;
  severity: Severity;
  problem?: string;
  faults: string[];
  nodes: NodeView[];
  failovers: { oldPrimary: string; newPrimary: string; time: string; traceUrl: string }[];
}

interface NodeView {
  name: string;
  isSentinel: boolean;
  condition: 'up' | 'starting' | 'unresponsive' | 'paused' | 'stopped' | 'spare';
  role?: string;
  isPrimary: boolean;
  detail?: string;
  link?: { source: string; state: 'up' | 'slow' | 'down' | 'cut'; label: string };
  slots?: { first: number; last: number }[];
  faults: string[];
}

interface ExperimentView {
  plan: { fault: string; remedies: string[] };
  state: 'running' | 'canceling' | 'canceled' | 'completed';
  fault: string;
  headline?: Headline;
  topologies: ExperimentRow[];
}

type ExperimentRow = { name: string; runs: RunView[]; explanation?: string };
type RunEvent = { time: number; description: string };
type TimelineView = { target?: string; writes: Record<string, number[]>; faultEnd?: number; end: number; events: RunEvent[] };

interface RunView extends TimelineView {
  remedy: string;
  state: 'waiting' | 'running' | 'completed' | 'canceled' | 'failed';
  badge?: Headline;
  acknowledged: number;
  downtime: number;
}

type DrillView = { name: string; effect: string; selections: string[]; report?: DrillReport; comparison?: DrillComparison; traceUrl?: string };
type DrillQuestion = { actions: { id: string; heading: string; text: string }[]; warning: string };
type DrillComparison = { original: string; changed: string; change: string };
type DrillOutcome = 'pending' | 'running' | 'passed' | 'failed' | 'exited' | 'inconclusive';
type DrillCause = { id: string; title: string; advice: string; code?: string };
type DrillFinding = { cause: string; state: string; evidence: string[]; isAccepted: boolean };
type DrillResource = { name: string; clients: string[]; watched: string[]; unwatched: string[]; costs: DrillRequestCost[] };
type DrillRequestCost = { request: string; calls: number; roundTrips: number; bytes: number };
type DrillRequestPoint = { seconds: number; milliseconds: number; status: string; isFailed: boolean; isSlow: boolean };

interface DrillReport {
  name: string;
  outcome: DrillOutcome;
  summary: string;
  seconds: number;
  scenarios: { name: string; description: string; skipReason?: string; proof?: string }[];
  resources: DrillResource[];
  results: DrillResult[];
  comparison?: DrillComparison;
  causes: DrillCause[];
  recommendations?: string[];
  coverage: string[];
  warnings: string[];
  path?: string;
}

interface DrillResult {
  resource: string;
  scenario: string;
  outcome: DrillOutcome;
  seconds?: number;
  evidence: string[];
  cause?: string;
  isAccepted: boolean;
  isUncovered: boolean;
  findings: DrillFinding[];
  impact?: DrillImpact;
}

interface DrillImpact {
  isAffected: boolean;
  summary: string[];
  start: string;
  faultSeconds: number;
  seconds: number;
  requests: DrillRequestImpact[];
  health?: DrillRequestImpact;
  work: { seconds: number; count: number }[];
}

interface DrillRequestImpact {
  request: string;
  isAffected: boolean;
  sent: number;
  failed: number;
  slow: number;
  heldUp: number;
  baselineMilliseconds: number;
  medianMilliseconds: number;
  maxMilliseconds: number;
  points: DrillRequestPoint[];
}

/** A command as PageCommands.cs lists it. */
interface Command {
  name: string;
  displayName: string;
  description?: string;
  confirmation?: string;
  isEnabled: boolean;
  isRecovery: boolean;
  arguments: { name: string; label: string; type: string; value?: string; required: boolean; options?: { key: string; value: string }[] }[];
}

type CommandResult = { success: boolean; message?: string; details?: string };

/** The content of an element. Null, undefined and false add nothing. */
type Child = Node | string | null | undefined | false | Child[];

/** The attributes of an element. A function is an event listener, and an object is the inline style. */
type Attributes = Record<string, string | number | boolean | undefined | EventListener | Record<string, string | number>>;

import { lacksSocket } from './open-files.ts';

/** An error that Go, Java, Erlang or a C library words, so that it reads the same in every system. */
export type Fault =
  | { readonly type: 'too-many-open-files' }
  | { readonly type: 'name-look-up'; readonly host: string | undefined }
  | { readonly type: 'certificate-dates'; readonly dates: Dates | undefined };

/** The time of the machine, and the start or the end of the certificate that it has checked. */
interface Dates {
  readonly now: string;
  readonly limit: string;
  readonly isEarly: boolean;
}

const LOOK_UP =
  /no such host|\blookup \S+(?: on \S+:\d+: |: i\/o timeout)|UnknownHostException|failure in name resolution|service not known|[Hh]ost not found|Not found address of host|Cannot resolve host|\bnxdomain\b/;
const HOST = /(?:\blookup |UnknownHostException: |address of host: |resolve host \()(\w[\w.-]*)(?= on |[:)]|\. |$)/;
/** Consul and Nomad also ask for news of releases, check the health of other services, and answer DNS queries. */
const NOT_FOR_RAFT = /checkpoint-api\.hashicorp\.com|\bcheck=|"check":|\bagent: Check |\bagent\.dns\b/;
const CERTIFICATE =
  /certificate (?:has expired|is not yet valid)|tls: expired certificate|[Cc]ertificate[ _]?(?:[Ee]xpired|NotYetValid)/;
const DATES = /current time (\d{4}-[\dTZ:+-]+[\dZ]) is (before|after) (\d{4}-[\dTZ:+-]+[\dZ])/;

/** Faults with the same subject are about the same host or certificate. */
export function subjectOf(fault: Fault | undefined): string | undefined {
  if (fault === undefined || fault.type === 'too-many-open-files') return fault?.type;
  return `${fault.type} ${(fault.type === 'name-look-up' ? fault.host : fault.dates?.limit) ?? ''}`;
}

export function faultIn(text: string): Fault | undefined {
  if (lacksSocket(text)) return { type: 'too-many-open-files' };
  const isCertificate = CERTIFICATE.test(text);
  if (!(isCertificate || LOOK_UP.test(text)) || NOT_FOR_RAFT.test(text)) return undefined;
  if (isCertificate) {
    const [, now, side, limit = ''] = DATES.exec(text) ?? [];
    return {
      type: 'certificate-dates',
      dates: now === undefined ? undefined : { now, limit, isEarly: side === 'before' },
    };
  }
  return { type: 'name-look-up', host: HOST.exec(text)?.[1] };
}

/** A line that a person or a shell has put between those of logs. */
export interface Remark {
  /** The server whose lines follow, if it says so. */
  readonly server: string | undefined;
}

const GAP =
  /^(?:```\w*|~~~|--+|[[(<]? ?(?:(?:\. ?){2,}|…+|⋮) ?[\])>]?|(?:\.{3}|…)[a-z\d ]+(?:\.{3}|…)|[[(<.…-][^:=]*\b(?:snip(?:ped)?|cut|omitted|skipp(?:ed|ing)|truncated|repeat(?:s|ed)|later)\b[^:=]*|(?:and )?(?:then|later|after|\w+ (?:\w+ )?\w+ later)\b[\w ,']*[:.]*)$/i;
const PROMPT =
  /^(?:\[?[\w.-]+@(?<host>[\w.-]+)(?:[: ][^$#%]*)?[$#%]|[$%❯➜]|#(?= (?:sudo|kubectl|docker|journalctl|cat|tail|grep) ))(?: +(?<command>.*))?$/;
/** Options whose value is the next word. */
const OPTIONS = / (?:-[nc]|--(?:namespace|container|tail|since|context)) \S+| -\S+/g;
const ROLE = '(?:server|node|member|host|pod|master|controller|broker|replica|peer|instance|machine|leader|follower)';
const NAME = `(?:(?:first|second|third|fourth|fifth|other|old|new) ${ROLE}|${ROLE}[ -]#?(?:\\d+|[a-z])|[a-z][\\w.-]*(?:\\d[\\w.-]*|-[a-z])|\\d+(?:\\.\\d+){3}|leader|follower)`;
const HEADING = new RegExp(
  `^(?:(?:and|here|this|these|is|are|the|logs?|output|from|of|on|for|etcd|vault|consul|nomad|${ROLE}) )*?(${NAME})(?:'s)?(?: (?:logs?|output|says|shows|${ROLE}))*(?: \\([^)]*\\))?$`,
  'i',
);

/** A sentence that leads over to the lines of a server without naming it. */
const ELSEWHERE = new RegExp(
  `^(?:[a-z ,']* )?(?:on|from|of|in) (?:the other|another) (?:\\w+ )?(?:${ROLE}|side)s?\\b[a-z ,']*:$`,
  'i',
);
export const UNNAMED_SERVER = 'another server';

/** Reads a heading, a shell prompt or the mark of a gap. */
export function readRemark(line: string): Remark | undefined {
  if (line.length > 200 || line.startsWith('{')) return undefined;
  const text = line.trim();
  const prompt = PROMPT.exec(text)?.groups;
  if (prompt !== undefined) {
    const command = (prompt['command'] ?? '').replaceAll(OPTIONS, '');
    const target = /\b(?:logs|ssh) (?:pod\/|\w+@)?([\w.-]+)|[ /]([a-z-]+\d+)\.log\b/.exec(command);
    return { server: target?.[1] ?? target?.[2] ?? prompt['host'] };
  }
  if (ELSEWHERE.test(text)) return { server: UNNAMED_SERVER };
  if (text.length > 80) return undefined;
  // tail with several files
  const file = /^==> (\S+?)(?:\.log[.\d]*)? <==$/.exec(text)?.[1];
  const title = text.replaceAll(/<\/?(?:details|summary|b)>|[*`]/g, '').replaceAll(/^[#=/ [-]+|[#=:： \]-]+$/g, '');
  // A bare word can be the rest of a broken line.
  const isTitle = title !== text || /^[a-z]{3,}[a-z-]*\d{1,2}$| /i.test(text);
  const server = file ?? (isTitle && !/^\s/.test(line) ? HEADING.exec(title)?.[1]?.replace(/\.log$/, '') : undefined);
  return server !== undefined || GAP.test(text) ? { server } : undefined;
}

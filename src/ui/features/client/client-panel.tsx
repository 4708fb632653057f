import { useCallback, useMemo, useState } from 'react';
import { CommandHelpList, CommandInput, useCommandEditing, useCommandLine } from './command-input.tsx';
import { LoadControl, LoadStrip } from './load-control.tsx';
import { RequestList, wasOverwritten } from '../../views/requests/request-list.tsx';
import './client.css';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { readModes } from '../../../cluster/commands/arguments.ts';
import type { Command } from '../../../cluster/commands/parse.ts';
import { nameOf } from '../../../cluster/commands/run.ts';
import type { Action } from '../../../timeline/action.ts';
import { actionItem, clusterActions, reviveItem, withLimits } from '../../views/actions/cluster-actions.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import { checkOperation } from '../../../kv/limits.ts';
import type { ClientReadMode, Operation } from '../../../kv/command.ts';

/** The client: a command line, a form for the same operations, and all requests with their outcomes. */
export function ClientPanel() {
  const [help, setHelp] = useState<{ readonly topic: string | undefined }>();
  const onHelp = useCallback((command: { readonly topic: string | undefined }) => setHelp(command), []);
  const { said, runLine, run, say } = useCommandLine(onHelp);
  const editing = useCommandEditing(runLine);
  const closeHelp = useCallback(() => setHelp(undefined), []);
  const text = usePlayground(({ view, timeline, clock }) => {
    if (said?.command?.type === 'transfer' && said.tone !== 'problem') {
      const { transferTo, toUs = 0 } = view.interruptions.at(-1) ?? {};
      const startedUs =
        timeline.outline.actions.filter(({ action }) => action.type === 'transfer').at(-1)?.atUs ?? Infinity;
      if (transferTo === said.command.to && toUs > startedUs) {
        return `The transfer to ${transferTo} timed out. The leader did not change.`;
      }
    }
    if (said?.command?.type !== 'operation' || said.tone === 'problem') return said?.text;
    const name = nameOf(said.command.operation);
    const request = view.requests.findLast(({ operation }) => nameOf(operation) === name);
    if (request !== undefined && wasOverwritten(request, view, timeline)) {
      return `The entry of ${name} was overwritten. Click its outcome below to see that moment.`;
    }
    return said.isPending === true && !clock.playing ? `${said.text} The clock is paused: press Play.` : said.text;
  });
  return (
    <section className="panel client" aria-label="Client: requests and their outcomes">
      <CommandInput editing={editing} />
      <p className={`said ${said?.tone ?? 'info'}`} role="status" title={text}>
        {text ?? 'Read, write or inject faults. Tab completes, help lists the commands.'}
      </p>
      <OperationForm
        ask={(operation) => run({ type: 'operation', operation })}
        refuse={(text) => say({ tone: 'problem', text })}
        submitLine={editing.line.trim() === '' ? undefined : editing.submit}
      />
      <QuickActions run={run} showHelp={() => setHelp({ topic: undefined })} />
      <LoadControl />
      {/* Below all controls, because it appears with the first load. */}
      <LoadStrip />
      {help === undefined ? (
        <RequestList />
      ) : (
        <CommandHelpList topic={help.topic} tryLine={runLine} close={closeHelp} />
      )}
    </section>
  );
}

interface QuickAction {
  readonly label: string;
  readonly name: string;
  readonly action: Action | undefined;
  /** Set if the action is not possible now. */
  readonly reason: string | undefined;
}

export function QuickActions({
  run,
  showHelp,
}: {
  readonly run: (command: Command) => void;
  readonly showHelp: () => void;
}) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const leader = usePlayground(({ view }) => leaderOf(view));
  const world = usePlayground(({ view }) => view.world);
  const buttons = useMemo((): readonly QuickAction[] => {
    const { view, clock } = store.getState();
    const kill = leader === undefined ? [] : [actionItem(view, 'Kill leader', { type: 'kill', node: leader })];
    const [killLeader] = withLimits(kill, clock);
    const revive = reviveItem({ ...view, world }, clock);
    return [
      {
        label: 'Kill leader',
        name: leader === undefined ? 'Kill the leader' : `Kill the leader, ${leader}`,
        action: killLeader?.action,
        reason: killLeader === undefined ? 'No leader.' : killLeader.reason,
      },
      {
        label: 'Revive',
        name: revive?.label ?? 'Revive',
        action: revive?.action,
        reason: revive === undefined ? 'No node is down.' : revive.reason,
      },
      ...withLimits(clusterActions(view), clock).map(({ label, action, reason }) => {
        return { label: label.split(' ')[0] ?? label, name: label, action, reason };
      }),
    ];
  }, [store, world, leader]);
  return (
    <div className="quick" role="group" aria-label="Actions">
      {buttons.map(({ label, name, action, reason }) => (
        <button
          key={label}
          type="button"
          aria-disabled={reason !== undefined}
          aria-label={name}
          title={reason ?? name}
          onClick={() => {
            if (action !== undefined && reason === undefined) run({ type: 'action', action });
            else actions.notify('info', reason ?? '');
          }}
        >
          {label}
        </button>
      ))}
      <button type="button" onClick={showHelp}>
        Help
      </button>
    </div>
  );
}

const kinds: readonly { readonly type: Operation['type']; readonly label: string }[] = [
  { type: 'set', label: 'set' },
  { type: 'get', label: 'get' },
  { type: 'delete', label: 'delete' },
  { type: 'append', label: 'append' },
  { type: 'compare-and-set', label: 'compare and set' },
];

export interface OperationFormProps {
  readonly ask: (operation: Operation) => void;
  readonly refuse: (description: string) => void;
  /** Runs the command line above, if it has a text. A form without a key does that, because its button stands next to both. */
  readonly submitLine: (() => void) | undefined;
}

/** The operations of the command line as a form. */
export function OperationForm({ ask, refuse, submitLine }: OperationFormProps) {
  const [type, setType] = useState<Operation['type']>('set');
  const [key, setKey] = useState('');
  const [expected, setExpected] = useState('');
  const [value, setValue] = useState('');
  const [mode, setMode] = useState<ClientReadMode | ''>('');
  const [notBefore, setNotBefore] = useState('');
  const hasValue = type !== 'get' && type !== 'delete';
  const unsupported = usePlayground(({ clock }) => clock.real?.unsupported.others?.[type]);
  const submit = (): void => {
    if (key === '' && submitLine !== undefined) return submitLine();
    const operation = operationFrom(type, { key, expected, value, mode, notBefore });
    const problem = checkOperation(operation);
    if (problem === undefined) ask(operation);
    else refuse(problem);
  };
  return (
    <form
      className={type === 'get' ? 'operation wrapped' : 'operation'}
      aria-label="Request"
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      <select
        aria-label="Operation"
        value={type}
        onChange={(event) => setType(kinds.find((kind) => kind.type === event.target.value)?.type ?? 'set')}
      >
        {kinds.map((kind) => (
          <option key={kind.type} value={kind.type}>
            {kind.label}
          </option>
        ))}
      </select>
      <input
        type="text"
        aria-label="Key"
        placeholder="key"
        autoCapitalize="none"
        autoComplete="off"
        spellCheck={false}
        value={key}
        onChange={(event) => setKey(event.target.value)}
      />
      {type === 'compare-and-set' && (
        <input
          type="text"
          aria-label="Expected value; empty if the key must not exist"
          placeholder="expected value"
          autoCapitalize="none"
          autoComplete="off"
          spellCheck={false}
          value={expected}
          onChange={(event) => setExpected(event.target.value)}
        />
      )}
      {type === 'get' ? (
        <>
          <ReadModeSelect mode={mode} onChange={setMode} />
          <input
            className="not-before"
            type="number"
            inputMode="numeric"
            min={0}
            max={Number.MAX_SAFE_INTEGER}
            step={1}
            aria-label="Not before this log index (optional)"
            title="The answer includes this log entry"
            placeholder="not before"
            value={notBefore}
            onChange={(event) => setNotBefore(event.target.value)}
          />
        </>
      ) : (
        <input
          type="text"
          aria-label="Value"
          placeholder={hasValue ? 'value' : ''}
          disabled={!hasValue}
          autoCapitalize="none"
          autoComplete="off"
          spellCheck={false}
          value={hasValue ? value : ''}
          onChange={(event) => setValue(event.target.value)}
        />
      )}
      <button type="submit" aria-disabled={unsupported !== undefined} title={unsupported}>
        Send
      </button>
    </form>
  );
}

function ReadModeSelect({
  mode,
  onChange,
}: {
  readonly mode: ClientReadMode | '';
  readonly onChange: (mode: ClientReadMode | '') => void;
}) {
  return (
    <select
      aria-label="Read mode"
      title={readModes.find((one) => one.mode === mode)?.meaning}
      value={mode}
      onChange={(event) => onChange(readModes.find((one) => one.mode === event.target.value)?.mode ?? '')}
    >
      <option value="">via …</option>
      {readModes.map((one) => (
        <option key={one.mode} value={one.mode} title={one.meaning}>
          {one.mode}
        </option>
      ))}
    </select>
  );
}

interface Fields {
  readonly key: string;
  readonly expected: string;
  readonly value: string;
  /** Empty: the default of the run. */
  readonly mode: ClientReadMode | '';
  readonly notBefore: string;
}

function operationFrom(type: Operation['type'], { key, expected, value, mode, notBefore }: Fields): Operation {
  switch (type) {
    case 'get':
      return { type, key, ...(mode !== '' && { mode }), ...(notBefore !== '' && { notBefore: Number(notBefore) }) };
    case 'delete':
      return { type, key };
    case 'compare-and-set':
      return { type, key, expected: expected === '' ? undefined : expected, value };
    default:
      return { type, key, value };
  }
}

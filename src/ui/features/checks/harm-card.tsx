import { ChevronLeft, ChevronRight, List, ShieldCheck, ShieldX, Unlink } from 'lucide-react';
import { secondsOf } from '../../../core/base/text.ts';
import type { HarmScript } from '../../../learn/harm/script.ts';
import { harmScripts } from '../../../learn/harm/scripts.ts';
import { sabotageCatalog } from '../../../core/raft/sabotage.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { chosenSpeedOf } from '../../state/playback.ts';
import { showHarm } from '../../state/runs/show-harm.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { GuideCard } from '../../widgets/guide-card.tsx';
import { Segmented } from '../../widgets/segmented.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { describeHarm, describeWithRule } from './harm-words.ts';
import { IncidentLink } from './incident-link.tsx';
import { useInspection } from '../../state/inspection.ts';
import './harm-card.css';

const choices = [
  { value: 'broken', label: 'Rule broken' },
  { value: 'kept', label: 'Rule in place' },
] as const;

/** The link that led here is gone. */
const takeFocus = (button: HTMLButtonElement | null): void => button?.focus();

/** Says which rule the run breaks, what is being done, and what comes of it. A switch plays the same actions with the rule. */
export function HarmCard() {
  const actions = useActions();
  const store = usePlaygroundStore();
  const shown = usePlayground(({ harm }) => harm);
  const goBack = useInspection((inspection) => inspection.goBack);
  if (shown === undefined) return null;
  const { name, run, harm, withRule, hasRule } = shown;
  const { description, section } = sabotageCatalog[name];
  const script = harmScripts[name];
  const { title, text } = hasRule ? describeWithRule(harm, withRule) : describeHarm(harm);
  const isHarmed = !hasRule || withRule.harm !== undefined;
  const Mark = isHarmed ? ShieldX : ShieldCheck;
  return (
    <GuideCard
      className="harm-card"
      icon={Unlink}
      title={script?.title ?? name}
      aria-label="Broken rule"
      tools={
        <>
          {goBack === undefined ? (
            <IncidentLink name={name} />
          ) : (
            <Button ref={takeFocus} onClick={() => actions.attempt(goBack)}>
              Back to the decision
            </Button>
          )}
          <IconButton icon={List} label="All rules" onClick={() => actions.show('break-rules')} />
        </>
      }
    >
      <Translatable
        as="p"
        className="note harm-rule"
      >{`The bug: ${description.replace(/\.$/, '')} (${section}).`}</Translatable>
      <Segmented
        label="Play the same actions"
        choices={choices}
        value={hasRule ? 'kept' : 'broken'}
        onChange={(value) => actions.attempt(() => showHarm({ store, actions }, name, value === 'kept'))}
      />
      {script !== undefined && <ScriptStep script={script} />}
      <button
        type="button"
        className="harm-outcome"
        data-harmed={isHarmed}
        title="Show that moment"
        onClick={() => actions.playback.goTo(hasRule ? run.untilUs : harm.atUs)}
      >
        <Mark size={18} aria-hidden="true" />
        <Translatable>
          <strong>{hasRule ? `${title}.` : `At ${secondsOf(harm.atUs)} s: ${title}.`}</strong> {text}
        </Translatable>
      </button>
    </GuideCard>
  );
}

/** The step of the moment shown. The arrows play its neighbours. */
function ScriptStep({ script: { steps, untilMs } }: { readonly script: HarmScript }) {
  const { playback } = useActions();
  const store = usePlaygroundStore();
  const place = usePlayground(({ shownUs }) =>
    Math.max(0, steps.filter(([atMs]) => atMs * 1_000 <= shownUs).length - 1),
  );
  const play = (step: number): void => {
    const { playback: past, clock } = store.getState();
    const fromUs = (steps[step]?.[0] ?? 0) * 1_000;
    // It ends just before the next step, so that its text stays.
    const untilUs = (steps[step + 1]?.[0] ?? untilMs) * 1_000 - 1;
    playback.watch({ fromUs, untilUs, speed: chosenSpeedOf(past ?? clock) });
  };
  return (
    <div className="harm-step">
      <p>
        <span className="note">{`${place + 1} of ${steps.length}`}</span>{' '}
        <Translatable>{steps[place]?.[1]}</Translatable>
      </p>
      <IconButton icon={ChevronLeft} label="Previous step" disabled={place === 0} onClick={() => play(place - 1)} />
      <IconButton
        icon={ChevronRight}
        label="Next step"
        disabled={place === steps.length - 1}
        onClick={() => play(place + 1)}
      />
    </div>
  );
}

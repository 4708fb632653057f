import { Button } from '../../widgets/button.tsx';
import { describeBreakpoint } from '../../../timeline/breakpoint.ts';
import { useActions, useControl, usePlayground } from '../../shell/hooks.ts';

/** The events at which the clock pauses, each with a button that removes it. */
export function BreakpointList() {
  const control = useControl();
  const actions = useActions();
  const breakpoints = usePlayground(({ clock }) => clock.breakpoints) ?? [];
  if (breakpoints.length === 0) return null;
  return (
    <section className="breakpoints" aria-label="Breakpoints">
      <h2>Pause when</h2>
      <ul>
        {breakpoints.map((breakpoint) => {
          const text = describeBreakpoint(breakpoint);
          const others = breakpoints.filter((one) => one !== breakpoint);
          return (
            <li key={text}>
              {text}
              <Button
                look="quiet"
                aria-label={`Remove the breakpoint: ${text}`}
                title="Remove"
                onClick={() => actions.attempt(() => control.setBreakpoints(others))}
              >
                ×
              </Button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}

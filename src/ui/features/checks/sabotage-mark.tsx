import { Popover } from 'radix-ui';
import type { SabotageName } from '../../../core/raft/rules.ts';
import { sabotageCatalog } from '../../../core/raft/sabotage.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { Translatable } from '../../widgets/translatable.tsx';
import { ruleTitles } from './rule-titles.ts';
import './sabotage-mark.css';

/** Says that this cluster breaks rules on purpose; a click lists them. */
export function SabotageMark({ names }: { readonly names: readonly SabotageName[] }) {
  const [first] = names;
  return (
    <Popover.Root>
      <Popover.Trigger asChild>
        <button type="button" className="sabotage-mark">
          <span>Broken on purpose</span>
          <span>: {first !== undefined && names.length === 1 ? ruleTitles[first] : `${names.length} rules`}</span>
        </button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          aria-label="Broken on purpose"
          className="popover"
          onCloseAutoFocus={keepMovedFocus}
          side="bottom"
          align="start"
          sideOffset={6}
          collisionPadding={8}
        >
          <Translatable as="h2">Broken on purpose</Translatable>
          <Translatable as="p" className="lead">
            Every node of this cluster breaks {names.length === 1 ? 'this rule' : 'these rules'}.
          </Translatable>
          <ul className="sabotage-list">
            {names.map((name) => (
              <Translatable key={name} as="li">
                {sabotageCatalog[name].description}{' '}
                <span className="note">
                  <code>{name}</code>, {sabotageCatalog[name].section}
                </span>
              </Translatable>
            ))}
          </ul>
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

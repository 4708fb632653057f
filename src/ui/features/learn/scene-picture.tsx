import { Server, ServerOff, TriangleAlert, UserRound, X } from 'lucide-react';
import { Fragment } from 'react';
import type { DrawnScene } from '../../../learn/stories/picture.ts';
import { MajoritiesPicture } from './majorities-picture.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import './scene.css';

const serverIcons = { up: Server, down: ServerOff, wrong: TriangleAlert } as const;

/** Servers side by side, each with its clients above it. */
export function ScenePicture({ scene: { servers, clients, link, majorities } }: { readonly scene: DrawnScene }) {
  if (majorities !== undefined) {
    return <MajoritiesPicture key={servers.length} servers={servers.map(({ name }) => name)} labels={majorities} />;
  }
  const idle = clients.filter(({ to }) => to === undefined);
  return (
    <figure className="scene" aria-label="Drawn scene" data-crowded={servers.length > 2 ? '' : undefined}>
      {idle.length > 0 && <Clients clients={idle} />}
      <div className="scene-servers">
        {servers.map(({ name, holds, state, note }, at) => {
          const Icon = serverIcons[state];
          return (
            <Fragment key={name}>
              {at > 0 && (
                <div className="scene-link" data-link={link}>
                  {link === 'cut' && <X strokeWidth={3} aria-hidden="true" />}
                  {link !== 'none' && <span className="visually-hidden">The link is {link}.</span>}
                </div>
              )}
              <div className="scene-column" data-state={state}>
                <Clients clients={clients.filter(({ to }) => to === name)} />
                <div className="scene-server">
                  <strong>
                    <Icon aria-hidden="true" />
                    {name}
                    {state !== 'up' && <span className="visually-hidden"> is {state}</span>}
                  </strong>
                  <ul>
                    {[...holds.entries()].map(([line, text]) => (
                      <li key={`${line} ${text}`}>{text}</li>
                    ))}
                  </ul>
                </div>
                <Translatable as="p" className="scene-note">
                  {note}
                </Translatable>
              </div>
            </Fragment>
          );
        })}
      </div>
    </figure>
  );
}

function Clients({ clients }: Pick<DrawnScene, 'clients'>) {
  return (
    <div className="scene-clients">
      {clients.map(({ name, says, to }) => (
        <div key={`${name} ${says}`} className="scene-client">
          <strong>
            <UserRound aria-hidden="true" />
            {name}
          </strong>
          {says !== undefined && (
            <q>
              <Translatable>{says}</Translatable>
            </q>
          )}
          {to !== undefined && <i className="scene-arrow" />}
        </div>
      ))}
    </div>
  );
}

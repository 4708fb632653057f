import { useEffect, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { connectWatchExaminer } from '../../../exam/browser/watch-examiner.ts';
import { Button } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { BuildSession } from './build-session.ts';
import { Workbench } from './workbench.tsx';

interface Watched {
  readonly session: BuildSession;
  readonly name: string;
  readonly kind: string;
}

async function connect(): Promise<Watched> {
  const examiner = await connectWatchExaminer();
  return { session: new BuildSession(examiner), name: examiner.name, kind: examiner.kind };
}

let connected: Promise<Watched> | undefined;

/** Build for a program on the disk, as `whitewater test --watch` serves it. */
export function WatchPage() {
  const [watched, setWatched] = useState<Watched | string>();
  useEffect(() => {
    connected ??= connect();
    connected.then(setWatched, (error: unknown) => setWatched(errorMessage(error)));
  }, []);
  if (typeof watched !== 'object') {
    return (
      <p className="load-failure" role="status">
        {watched !== undefined && <Translatable>{watched}</Translatable>}
      </p>
    );
  }
  const { session, name, kind } = watched;
  return (
    <Workbench
      session={session}
      name={name}
      remark={
        <>
          {kind}. <Translatable>Runs again when you save.</Translatable>
        </>
      }
      tools={<Button onClick={() => session.examiner.runAgain()}>Run again</Button>}
    />
  );
}

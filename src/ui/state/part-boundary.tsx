import {
  Component,
  createContext,
  type ReactNode,
  useContext,
  useEffect,
  useEffectEvent,
  useRef,
  useState,
} from 'react';
import { cutAfter } from '../../core/base/text.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { Button } from '../widgets/button.tsx';
import { Translatable } from '../widgets/translatable.tsx';
import { PlaygroundContext, type PlaygroundContextValue, useActions, usePlayground, useShown } from './hooks.ts';
import { useChapter } from './places.ts';
import type { ScreenRequest } from './store.ts';
import './part-boundary.css';

interface PartBoundaryProps {
  /** The subject of the sentence about a failure. */
  readonly name: string;
  /** True if the part has a box with room for that sentence. Otherwise the sentence becomes a notice. */
  readonly hasBox?: boolean | undefined;
  /** Drawn in that box, after the button to try again. */
  readonly failureTools?: ReactNode;
  /** A failed part is drawn again when this becomes true. */
  readonly isNeeded?: boolean | undefined;
  /** A failed part is drawn again at one of these requests, and then gets it. */
  readonly requests?: readonly ScreenRequest[] | undefined;
  /** The request that came before the part was there. */
  readonly firstRequest?: ScreenRequest | undefined;
  /** Closes a failed part, so that a person can open it again. */
  readonly close?: (() => void) | undefined;
  readonly children: ReactNode;
}

interface PartBoundaryState {
  /** Set while the part has failed. */
  readonly reason?: string | undefined;
  /** Passed on to the part when it is drawn. */
  readonly request?: ScreenRequest | undefined;
}

/** React's own messages are several lines long. The console has the whole error. */
const MAX_REASON_LETTERS = 60;
/** A part can itself open another run, so the attempts that no person has asked for need a limit. */
const MAX_AUTOMATIC_RETRIES = 3;

/** Keeps an error in the drawing or the effects of a part from ending the page. */
export class PartBoundary extends Component<PartBoundaryProps, PartBoundaryState> {
  override state: PartBoundaryState = { request: this.props.firstRequest };
  #automaticRetries = 0;

  static getDerivedStateFromError(error: unknown): PartBoundaryState {
    const text = errorMessage(error);
    return { reason: cutAfter(text, MAX_REASON_LETTERS) };
  }

  override componentDidCatch(error: unknown): void {
    reportError(error);
  }

  readonly #retry = (request?: ScreenRequest): void => this.setState({ reason: undefined, request });
  readonly #mayRetry = (): boolean => this.#automaticRetries++ < MAX_AUTOMATIC_RETRIES;

  override render(): ReactNode {
    const { reason, request } = this.state;
    if (reason === undefined) {
      return (
        <>
          {this.props.children}
          {request !== undefined && <RequestSender request={request} />}
        </>
      );
    }
    // "Failed" would read as news of the cluster: "The lease failed", "The checks failed".
    const sentence = `${this.props.name} could not be shown because of an error in this page (${reason}).`;
    return <Failure {...this.props} sentence={sentence} retry={this.#retry} mayRetry={this.#mayRetry} />;
  }
}

/** The playground whose notices the page shows. A picture in Build has its own playground, and shows no notices. */
export const PageContext = createContext<PlaygroundContextValue | undefined>(undefined);

interface FailureProps extends PartBoundaryProps {
  readonly sentence: string;
  readonly retry: (request?: ScreenRequest) => void;
  readonly mayRetry: () => boolean;
}

function Failure(props: FailureProps) {
  // The frame of a story has no playground around it.
  const nearest = useContext(PlaygroundContext);
  const playground = useContext(PageContext) ?? nearest;
  return (
    <>
      {props.hasBox === true && (
        <FailureBox sentence={props.sentence} onRetry={() => props.retry()}>
          {props.failureTools}
        </FailureBox>
      )}
      {playground && <Recovery {...props} playground={playground} />}
    </>
  );
}

interface FailureBoxProps {
  readonly sentence: string;
  readonly onRetry: () => void;
  readonly children?: ReactNode;
}

/** In place of a part that could not be loaded or drawn. It has no icon, so that little in it can fail. */
export function FailureBox({ sentence, onRetry, children }: FailureBoxProps) {
  return (
    <div className="load-failure part-failure" role="alert">
      <Translatable as="p">{sentence}</Translatable>
      <Button onClick={onRetry}>Try again</Button>
      {children}
    </div>
  );
}

/** Equal notices are merged, and later ones push earlier ones out, so the offer of one notice draws all these parts again. */
const retriesOfNotices = new Set<() => void>();

function retryAll(): void {
  for (const retry of retriesOfNotices) retry();
}

/** Shows the notice about a failed part, and draws the part again when it is asked for or another run or chapter is shown. */
function Recovery({
  sentence,
  hasBox,
  isNeeded,
  requests,
  close,
  retry,
  mayRetry,
  playground: { store, actions },
}: FailureProps & { readonly playground: PlaygroundContextValue }) {
  const run = usePlayground(({ missingRun, liveTimeline }) => missingRun ?? liveTimeline);
  const chapter = useChapter();
  const [failed] = useState({ run, chapter });
  const opens = (requests ?? close) !== undefined;
  const message = opens ? `${sentence} Try to open it again.` : sentence;

  const drawAgain = (request?: ScreenRequest): void => {
    for (const notice of store.getState().notices) if (notice.message === message) actions.dismiss(notice.id);
    retry(request);
  };
  const recover = useEffectEvent(() => drawAgain());
  const respond = useEffectEvent((hasOtherContent: boolean): void => {
    if (hasOtherContent && mayRetry()) return drawAgain();
    if (hasBox === true) return;
    actions.notify('problem', message, opens ? undefined : { label: 'Try again', accept: retryAll });
    close?.();
  });
  useEffect(() => respond(run !== failed.run || chapter !== failed.chapter), [run, chapter, failed]);
  useEffect(() => {
    if (hasBox === true || opens) return undefined;
    const entry = (): void => recover();
    retriesOfNotices.add(entry);
    return () => void retriesOfNotices.delete(entry);
  }, [hasBox, opens]);
  const wasNeeded = useRef(isNeeded);
  useEffect(() => {
    if (isNeeded === true && wasNeeded.current !== true) recover();
    wasNeeded.current = isNeeded;
  }, [isNeeded]);
  // A listener at once gets a request that the failing part has missed. To answer that one would be a loop.
  const isListening = useRef(false);
  useEffect(() => {
    isListening.current = true;
    return () => void (isListening.current = false);
  }, []);

  return requests?.map((request) => (
    <RequestListener key={request} request={request} onRequest={() => isListening.current && drawAgain(request)} />
  ));
}

/** Follows the part, which therefore listens by the time of this effect. */
function RequestSender({ request }: { readonly request: ScreenRequest }) {
  const actions = useActions();
  // Effects run again whenever a hidden place is shown.
  const isSent = useRef(false);
  useEffect(() => {
    if (!isSent.current) actions.show(request);
    isSent.current = true;
  }, [actions, request]);
  return null;
}

interface RequestListenerProps {
  readonly request: ScreenRequest;
  readonly onRequest: (request: ScreenRequest) => void;
}

export function RequestListener({ request, onRequest }: RequestListenerProps) {
  useShown(request, () => onRequest(request));
  return null;
}

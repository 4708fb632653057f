import { errorMessage } from '../src/core/base/errors.ts';
import { examine, type ExamOptions } from '../src/exam/core/exam.ts';
import { type Program, ProgramError } from '../src/exam/core/program/protocol.ts';
import { loadGoInBrowser } from '../src/exam/sandbox/go-host.ts';
import type { SandboxFault, SandboxMessage, SandboxRequest } from '../src/exam/sandbox/sandbox-protocol.ts';
import { compileSource } from '../src/exam/sandbox/source-program.ts';

// Runs a person's code, in a worker of public/sandbox.html. The first message brings the port to the page.

type Post = (message: SandboxMessage | SandboxFault) => void;

/** How often a long check tells the page that its steps still end, in real milliseconds. */
const ALIVE_MS = 500;

function runExam(program: Program, options: ExamOptions, post: Post): void {
  let toldMs = performance.now();
  const step: Program['step'] = (node, line, shouldLocate) => {
    if (performance.now() > toldMs + ALIVE_MS) {
      toldMs = performance.now();
      post({ type: 'alive' });
    }
    return program.step(node, line, shouldLocate);
  };
  for (const event of examine({ step }, options, () => performance.now())) post(event);
}

function answer(program: ReturnType<typeof compileSource>, node: string, line: string): SandboxMessage {
  try {
    if ('error' in program) throw new ProgramError('program-fails', `does not compile: ${program.error}`);
    return { type: 'answer', ...program.step(node, line) };
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return { type: 'error', kind: error.kind, message: error.message, prints: error.prints };
  }
}

function serve(port: MessagePort): void {
  const post: Post = (message) => port.postMessage(message);
  let program: ReturnType<typeof compileSource> = { error: 'It has no source.' };
  const handle = (request: SandboxRequest): void => {
    if (request.type === 'step') return post(answer(program, request.node, request.line));
    program = request.type === 'load-go' ? loadGoInBrowser(request.binary) : compileSource(request.source);
    if (request.type !== 'examine') return;
    if ('error' in program) {
      post({
        type: 'refused',
        reason: 'does-not-start',
        message: program.error,
        place: 'place' in program ? program.place : undefined,
      });
    } else runExam(program, request.options, post);
    post({ type: 'ended' });
  };
  port.onmessage = ({ data }: MessageEvent<SandboxRequest>) => {
    try {
      handle(data);
    } catch (error) {
      post({ type: 'broken', message: errorMessage(error) });
    }
  };
  post({ type: 'alive' });
}

addEventListener('message', ({ ports: [port] }) => port && serve(port), { once: true });

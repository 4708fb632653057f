import { LineChooser, type LogWords } from './logs/choose-lines.ts';
import type { EvidenceFile, LogFile } from '../model/evidence.ts';
import type { Scan } from './find-left-out.ts';
import type { LeftOut } from '../model/left-out.ts';
import { nameByFolder } from './logs/name-logs.ts';
import type { Printed } from './outputs/read-outputs.ts';
import { outputWords, takeOutputs } from './outputs/take-outputs.ts';
import { scanLog } from './logs/scan-log.ts';
import { splitLog } from './logs/split-log.ts';

/** Reads the files as text, and returns a log of unwrapped lines for each server. `onRead` is told how many bytes of all are read. */
export function readLogs(
  files: readonly EvidenceFile[],
  words: LogWords,
  onRead: (bytes: number) => void = () => undefined,
): {
  readonly scans: readonly Scan[];
  readonly logs: readonly LogFile[];
  readonly printed: Printed;
  readonly buried: readonly LeftOut[];
} {
  const chooser = new LineChooser({ ...words, frequentWords: [...words.frequentWords, ...outputWords] });
  let passedBytes = 0;
  const scans = files.map((file) => {
    const log = scanLog(file, chooser, (bytes) => onRead(passedBytes + bytes));
    passedBytes += file.sizeBytes;
    return { file, log };
  });
  const texts = scans.flatMap(({ log }) => (typeof log === 'string' ? [] : [log]));
  const { printed, buried, rest } = takeOutputs(texts);
  return {
    scans,
    printed,
    buried,
    logs: nameByFolder(rest).flatMap((log) => splitLog(log, files.length - (texts.length - rest.length) === 1)),
  };
}

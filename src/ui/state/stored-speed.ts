import type { ClockStatus } from '../../play/control/clock-status.ts';
import type { RunControl } from '../../play/control/run-control.ts';
import { webStorage } from '../../play/control/browser/stored-names.ts';

/** Stores the speed for a reload of this tab. */
export function storeSpeed({ isAuto, speed }: ClockStatus): void {
  webStorage.chosenSpeed.write(isAuto === true ? 'auto' : String(speed));
}

/** Sets the speed that the person had chosen before a reload. Without one, the cluster stays at Auto. */
export async function restoreSpeed(control: RunControl): Promise<void> {
  const speed = Number(webStorage.chosenSpeed.read());
  if (speed > 0) await control.speed(speed);
}

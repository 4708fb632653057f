import { Laptop, Smartphone } from 'lucide-react';
import { memo } from 'react';
import type { Device } from '../../../play/control/hosted-cluster.ts';
import { shortenMiddle } from '../../../play/narration/names/shorten.ts';
import { fitWidth, measureWidth } from '../../widgets/text-width.ts';
import type { NodePlace, StageLayout } from './geometry.ts';
import { labelBox } from './ring.ts';

interface DeviceLabelProps extends Pick<Device, 'name'> {
  /** A file does not record it. */
  readonly kind: Device['kind'] | undefined;
  readonly layout: StageLayout;
  readonly place: NodePlace;
  /** The role of the node, or why it has none. */
  readonly state: string;
}

/** The name of the device that runs a node, and below it the state of the node if there is room. */
export const DeviceLabel = memo(function DeviceLabel({ layout, place, name, kind, state }: DeviceLabelProps) {
  const box = labelBox({ ...place, x: 0, y: 0 }, layout);
  const { labelAt } = place;
  const size = layout.labels === 'device' ? 14 : 12;
  const iconRoom = kind === undefined ? 0 : size + 6;
  const shown = fitWidth(name, 'sans', size, box.width - iconRoom, (text, letters) =>
    shortenMiddle(text, Math.max(3, letters)),
  );
  const width = measureWidth(shown, 'sans', size) + iconRoom;
  const x = labelAt === 'left' ? box.x + box.width : labelAt === 'right' ? box.x : 0;
  const start = labelAt === 'right' ? x : -width / 2;
  const Icon = kind === 'tab' ? Smartphone : Laptop;
  return (
    <g className="device-label" fontSize={size}>
      {kind !== undefined && <Icon x={labelAt === 'left' ? x - size - 1 : start} y={box.y + 1} size={size + 1} />}
      <text
        className="device-name"
        textAnchor={labelAt === 'left' ? 'end' : 'start'}
        x={labelAt === 'left' ? x - iconRoom : start + iconRoom}
        y={box.y + size}
      >
        {shown}
      </text>
      {layout.labels !== 'device-name' && (
        <text
          className="node-role"
          textAnchor={labelAt === 'left' ? 'end' : labelAt === 'right' ? 'start' : 'middle'}
          x={x}
          y={box.y + 2 * size + 4}
        >
          {state}
        </text>
      )}
    </g>
  );
});

// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';
import { CoursePage } from '../../../../src/ui/features/learn/course-page.tsx';
import { drawForTest } from '../../with-key.ts';

it('the course does not promise to save progress in a browser that blocks storage', async () => {
  onTestFinished(() => void vi.unstubAllGlobals());
  vi.stubGlobal('localStorage', undefined);
  expect((await drawForTest(<CoursePage />)).root.textContent).toContain('This browser cannot save your progress.');
  vi.unstubAllGlobals();
  localStorage.clear();
  expect((await drawForTest(<CoursePage />)).root.textContent).toContain('This browser saves your progress.');
});

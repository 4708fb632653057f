import { lazyPart } from './lazy-part.tsx';

const FuzzDialog = lazyPart('The fuzzer', async () => (await import('../features/checks/fuzz-dialog.tsx')).FuzzDialog);
const LabDialog = lazyPart('The lab', async () => (await import('../features/lab/lab-dialog.tsx')).LabDialog);
const AttachDialog = lazyPart(
  'The form to attach',
  async () => (await import('../features/inspect/attach-dialog.tsx')).AttachDialog,
);
const PictureDialog = lazyPart(
  'The form to save a picture',
  async () => (await import('../features/share/picture-dialog.tsx')).PictureDialog,
);
const ExportDialog = lazyPart(
  'The export',
  async () => (await import('../features/share/export-dialog.tsx')).ExportDialog,
);
const ReportDialog = lazyPart(
  'The report',
  async () => (await import('../features/inspect/report-dialog.tsx')).ReportDialog,
);
const HelpDialog = lazyPart('The help', async () => (await import('../features/help/help-dialog.tsx')).HelpDialog);

/** The dialogs that load when a person asks for them. */
export function Dialogs() {
  return (
    <>
      <FuzzDialog load="on-request" requests={['fuzz']} />
      <LabDialog load="on-request" requests={['lab']} isNeeded={location.search.includes('lab=')} />
      <AttachDialog load="on-request" requests={['attach']} />
      <PictureDialog load="on-request" requests={['picture']} />
      <ExportDialog load="on-request" requests={['export-events']} />
      <ReportDialog load="on-request" requests={['post-mortem']} />
      <HelpDialog load="on-request" requests={['help']} />
    </>
  );
}

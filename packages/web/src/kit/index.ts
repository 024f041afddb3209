/**
 * The shared UI components. They render every string prop through `UserText`, which escapes control
 * characters in untrusted text.
 */
export * from './controls.tsx'
export * from './charts.tsx'
export * from './dialog.tsx'
export * from './layout.tsx'
export * from './loaded.tsx'
export * from './state.tsx'
export * from './table.tsx'
export * from './text.tsx'
export * from './toasts.tsx'

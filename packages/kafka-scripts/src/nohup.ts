/**
 * Set if the script runs under `nohup`. `nohup` makes a process ignore SIGHUP, but Node resets that
 * at startup, so the shell wrapper detects it before starting Node and sets this variable.
 */
const variable = 'TRIMARAN_SCRIPT_NOHUP'

/** A shell snippet. The inner shell survives SIGHUP only if it inherited the signal as ignored. */
export const nohupProbe = `{ /bin/sh -c 'kill -HUP $$'; } 2>/dev/null && export ${variable}=1`

export const isUnderNohup = (): boolean => process.env[variable] === '1'

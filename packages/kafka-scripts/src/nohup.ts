/**
 * Node resets the ignored SIGHUP that `nohup` sets up, so the shell wrapper detects it first and
 * sets this variable.
 */
const variable = 'TRIMARAN_SCRIPT_NOHUP'

/** A shell snippet. The inner shell survives SIGHUP only if it inherited the signal as ignored. */
export const nohupProbe = `{ /bin/sh -c 'kill -HUP $$'; } 2>/dev/null && export ${variable}=1`

export const isUnderNohup = (): boolean => process.env[variable] === '1'

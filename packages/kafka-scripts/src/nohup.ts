/** `nohup` makes a program ignore SIGHUP, and Node undoes that at its start. So the shell script looks first. */
const variable = 'TRIMARAN_SCRIPT_NOHUP'

/** A line of shell. The inner shell survives the signal only if it has inherited that it is ignored. */
export const nohupProbe = `{ /bin/sh -c 'kill -HUP $$'; } 2>/dev/null && export ${variable}=1`

export const isUnderNohup = (): boolean => process.env[variable] === '1'

# A restore to one revision, from the backup's volume.
backup: {enabled: true}
restore: {from: /backup, revision: 1000001199}
separatePorts: true

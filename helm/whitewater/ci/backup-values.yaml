# A continuous backup with a copy in a bucket, and a restore to one revision.
backup: {enabled: true, keep: 7d, rclone: {remote: "s3:backups/ww", existingSecret: rclone}}
restore: {from: /backup, revision: 1000001199}
separatePorts: true

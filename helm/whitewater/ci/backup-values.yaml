# A continuous backup with a copy in a bucket.
backup: {enabled: true, keep: 7d, podLabels: {tier: backup}, rclone: {remote: "s3:backups/ww", existingSecret: rclone}}
separatePorts: true

name: Sepiola
description: Starts a Ceph-like cluster with S3, and passes its endpoint and keys to the job's later steps in environment variables
branding:
  icon: database
  color: purple
inputs:
  buckets:
    description: The buckets to create, separated by commas, spaces or newlines
    default: ''
  args:
    description: Options for `sepiola up`, separated by spaces or newlines, such as `--osds 5 --s3-port 9000`
    default: ''
outputs:
  endpoint:
    description: The URL of the S3 gateway
    value: ${{ steps.start.outputs.endpoint }}
  dir:
    description: The cluster's data directory, which contains its keyring, ceph.conf and logs
    value: ${{ steps.start.outputs.dir }}
runs:
  using: composite
  steps:
    - id: start
      shell: bash
      env:
        INPUT_BUCKETS: ${{ inputs.buckets }}
        INPUT_ARGS: ${{ inputs.args }}
      # The action uses the Node version from its own dependencies, and does not change the job's version.
      run: |
        [ -f "$GITHUB_ACTION_PATH/dist/sepiola.js" ] || (cd "$GITHUB_ACTION_PATH" && npm ci --include=dev)
        node=$GITHUB_ACTION_PATH/node_modules/node/bin/node
        # On Windows, the file without an extension holds only a placeholder text.
        [ ! -f "$node.exe" ] || node=$node.exe
        "$node" "$GITHUB_ACTION_PATH/scripts/action.ts"

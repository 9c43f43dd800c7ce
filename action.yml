name: Sepiola
description: Starts an S3 and Ceph-like cluster for the later steps of a job, and gives them its endpoint and keys in the environment
branding:
  icon: database
  color: purple
inputs:
  buckets:
    description: Buckets that exist from the start, separated by commas, blanks or lines
    default: ''
  args:
    description: Options of `sepiola up`, separated by blanks or lines, such as `--osds 5 --s3-port 9000`
    default: ''
outputs:
  endpoint:
    description: The URL of the S3 gateway
    value: ${{ steps.start.outputs.endpoint }}
  dir:
    description: The cluster's directory, with its keyring, ceph.conf and logs
    value: ${{ steps.start.outputs.dir }}
runs:
  using: composite
  steps:
    - id: start
      shell: bash
      env:
        INPUT_BUCKETS: ${{ inputs.buckets }}
        INPUT_ARGS: ${{ inputs.args }}
      # The checkout brings its own Node, so the job's stays as it is.
      run: |
        [ -f "$GITHUB_ACTION_PATH/dist/sepiola.js" ] || (cd "$GITHUB_ACTION_PATH" && npm ci --include=dev)
        PATH="$(cd "$GITHUB_ACTION_PATH" && pwd)/node_modules/.bin:$PATH" node "$GITHUB_ACTION_PATH/scripts/action.ts"

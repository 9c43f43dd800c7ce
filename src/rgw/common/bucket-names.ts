// The rules for the names of S3 buckets and Swift containers.

/** The main rule of `isBucketName`, for messages. */
export const BUCKET_NAME_RULE = "3 to 63 characters from a-z, 0-9, '.' and '-'"

/** Whether a name follows S3's naming rules for general purpose buckets. */
export const isBucketName = (name: string): boolean =>
  /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(name) &&
  !name.includes('..') &&
  !/^(\d{1,3}(\.\d{1,3}){3}$|xn--|sthree-|amzn-s3-demo-)/.test(name) &&
  !/(-s3alias|--ol-s3|\.mrap|--x-s3|--table-s3)$/.test(name)

export const CONTAINER_NAME_MAX_BYTES = 255
/** Whether a name follows Swift's less strict rules. A name that starts with AUTH_ would be parsed as an account. */
export const isContainerName = (name: string): boolean =>
  /^(?!AUTH_|\.\.?$)[^\p{Cc}\p{Cs}/]+$/u.test(name) && Buffer.byteLength(name) <= CONTAINER_NAME_MAX_BYTES

/** Buckets of S3, through the AWS SDK. */
@NullMarked
package io.vicinal.server.s3;

import org.jspecify.annotations.NullMarked;

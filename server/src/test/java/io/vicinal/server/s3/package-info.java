/** Tests of the access to S3. */
@NullMarked
package io.vicinal.server.s3;

import org.jspecify.annotations.NullMarked;

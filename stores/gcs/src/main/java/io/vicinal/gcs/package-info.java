/** Buckets of Google Cloud Storage, through Google's client library. */
@NullMarked
package io.vicinal.gcs;

import org.jspecify.annotations.NullMarked;

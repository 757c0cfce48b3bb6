/** Tests of digests. */
@NullMarked
package io.vicinal.arrow.digest;

import org.jspecify.annotations.NullMarked;

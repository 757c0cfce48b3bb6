/** What Vicinal's own modules share. Not for applications: it may change in any release. */
@NullMarked
package io.vicinal.api.internal;

import org.jspecify.annotations.NullMarked;

/** Builds ordered pages, counts, facets and filtered writes on top of scans. */
@NullMarked
package io.vicinal.api.internal.scan;

import org.jspecify.annotations.NullMarked;

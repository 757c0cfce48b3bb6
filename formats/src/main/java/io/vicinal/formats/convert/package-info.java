/** Converts one plain value to the type of its column. Internal. */
@NullMarked
package io.vicinal.formats.convert;

import org.jspecify.annotations.NullMarked;

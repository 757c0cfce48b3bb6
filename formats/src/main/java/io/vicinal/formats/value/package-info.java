/** Defines plain values, their JSON form, and the errors that describe them. Internal. */
@NullMarked
package io.vicinal.formats.value;

import org.jspecify.annotations.NullMarked;

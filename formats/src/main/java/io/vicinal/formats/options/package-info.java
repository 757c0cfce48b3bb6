/** Parses the options of a format, and applies the policy for ambiguous messages. Internal. */
@NullMarked
package io.vicinal.formats.options;

import org.jspecify.annotations.NullMarked;

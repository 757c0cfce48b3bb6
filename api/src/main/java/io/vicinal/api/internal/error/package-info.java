/** Makes errors, examines their causes, and cleans up after them. */
@NullMarked
package io.vicinal.api.internal.error;

import org.jspecify.annotations.NullMarked;

/**
 * Admits requests by the memory that they take. {@code docs/internals/admission.md} says where that
 * is counted.
 */
@NullMarked
package io.vicinal.server.admission;

import org.jspecify.annotations.NullMarked;

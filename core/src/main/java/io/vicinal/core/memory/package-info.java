/**
 * The memory budget of a node or an embedded database: what the process may use, who uses it, and
 * refusals when it is used up. {@code docs/internals/memory.md} gives the shares and the reasons.
 */
@NullMarked
package io.vicinal.core.memory;

import org.jspecify.annotations.NullMarked;

/** Returns the memory that an idle node does not need to the operating system. */
@NullMarked
package io.vicinal.server.memory;

import org.jspecify.annotations.NullMarked;

/** What the engine expects of a GPU. The optional module {@code gpu} implements it. */
@NullMarked
package io.vicinal.core.device;

import org.jspecify.annotations.NullMarked;

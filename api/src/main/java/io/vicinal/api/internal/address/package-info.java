/** Names dropped collections and the present state of a collection. */
@NullMarked
package io.vicinal.api.internal.address;

import org.jspecify.annotations.NullMarked;

/** Defines the requests and responses that create, alter and describe collections and aliases. */
@NullMarked
package io.vicinal.protocol.collection;

import org.jspecify.annotations.NullMarked;

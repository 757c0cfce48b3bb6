/** Defines the requests and responses of API keys. */
@NullMarked
package io.vicinal.protocol.access;

import org.jspecify.annotations.NullMarked;

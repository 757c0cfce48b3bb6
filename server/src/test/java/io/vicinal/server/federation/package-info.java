/** Tests of federations. */
@NullMarked
package io.vicinal.server.federation;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.vicinal.server.cli.cluster;

import org.jspecify.annotations.NullMarked;

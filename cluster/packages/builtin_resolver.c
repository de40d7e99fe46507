/* A static glibc still loads the plug-ins in /etc/nsswitch.conf, and crashes if they belong to another release of
 * glibc. This restricts host names to the two sources that are built in. */
#include <nss.h>

#if !__GLIBC_PREREQ(2, 34)
#error "build with glibc 2.34 or later, which has files and dns built in"
#endif

__attribute__((constructor)) static void use_builtin_resolver(void) {
    __nss_configure_lookup("hosts", "files dns");
}

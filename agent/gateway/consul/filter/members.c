// SPDX-License-Identifier: GPL-2.0
/* The selectors that Consul documents. Those of the service mesh always have zero values here. */
#include "internal.h"

#define TEXT(name)	    { name, SHAPE_TEXT, NULL }
#define NUMBER(name)	    { name, SHAPE_NUMBER, NULL }
#define FLAG(name)	    { name, SHAPE_FLAG, NULL }
#define TEXTS(name)	    { name, SHAPE_TEXTS, NULL }
#define MAP(name, of)	    { name, SHAPE_MAP, of }
#define LIST(name, of)	    { name, SHAPE_LIST, of }
#define STRUCT(name, of)    { name, SHAPE_STRUCT, of }

static const struct member address[] = { TEXT("Address"), NUMBER("Port"), {} };
static const struct member weights[] = { NUMBER("Passing"), NUMBER("Warning"), {} };
static const struct member mesh[] = { FLAG("Native"), {} };
static const struct member mode[] = { TEXT("Mode"), {} };

static const struct member upstream[] = {
	TEXT("Datacenter"), TEXT("DestinationName"), TEXT("DestinationNamespace"),
	TEXT("DestinationType"), TEXT("LocalBindAddress"), NUMBER("LocalBindPort"),
	STRUCT("MeshGateway", mode), {}
};

static const struct member proxy[] = {
	TEXT("DestinationServiceID"), TEXT("DestinationServiceName"), TEXT("LocalServiceAddress"),
	NUMBER("LocalServicePort"), STRUCT("MeshGateway", mode), LIST("Upstreams", upstream), {}
};

static const struct member node[] = {
	TEXT("ID"), TEXT("Node"), TEXT("Address"), TEXT("Datacenter"), MAP("TaggedAddresses", NULL),
	MAP("Meta", NULL), {}
};

static const struct member service[] = {
	TEXT("Kind"), TEXT("ID"), TEXT("Service"), TEXTS("Tags"), TEXT("Address"), NUMBER("Port"),
	MAP("TaggedAddresses", address), MAP("Meta", NULL), STRUCT("Weights", weights),
	FLAG("EnableTagOverride"), STRUCT("Proxy", proxy), STRUCT("Connect", mesh), {}
};

static const struct member check[] = {
	TEXT("Node"), TEXT("CheckID"), TEXT("Name"), TEXT("Status"), TEXT("Notes"), TEXT("Output"),
	TEXT("ServiceID"), TEXT("ServiceName"), TEXTS("ServiceTags"), TEXT("Type"),
	TEXT("Interval"), TEXT("Timeout"), {}
};

static const struct member instance[] = {
	TEXT("ID"), TEXT("Node"), TEXT("Address"), TEXT("Datacenter"), MAP("TaggedAddresses", NULL),
	MAP("NodeMeta", NULL), TEXT("ServiceKind"), TEXT("ServiceID"), TEXT("ServiceName"),
	TEXTS("ServiceTags"), TEXT("ServiceAddress"), NUMBER("ServicePort"),
	MAP("ServiceTaggedAddresses", address), MAP("ServiceMeta", NULL),
	STRUCT("ServiceWeights", weights), FLAG("ServiceEnableTagOverride"),
	STRUCT("ServiceProxy", proxy), STRUCT("ServiceConnect", mesh), {}
};

static const struct member health[] = {
	STRUCT("Node", node), STRUCT("Service", service), LIST("Checks", check), {}
};

static const struct member routes[] = {
	LIST("/v1/agent/checks", check),
	LIST("/v1/agent/services", service),
	LIST("/v1/catalog/node/", service),
	LIST("/v1/catalog/node-services/", service),
	LIST("/v1/catalog/nodes", node),
	LIST("/v1/catalog/service/", instance),
	LIST("/v1/catalog/services", instance),
	LIST("/v1/health/checks/", check),
	LIST("/v1/health/node/", check),
	LIST("/v1/health/service/", health),
	LIST("/v1/health/state/", check),
	{}
};

const struct member *members_of_route(const char *path)
{
	const struct member *route = routes;

	while (route->name && strcmp(route->name, path))
		route++;
	return route->members;
}

var builder = DistributedApplication.CreateBuilder(
    new DistributedApplicationOptions { Args = args, DisableDashboard = true, AllowUnsecuredTransport = true });

var cache = builder.AddRedis("cache");

builder.AddProject("api", "../Api/Api.csproj")
    .WithHttpEndpoint()
    .WithReference(cache).WaitFor(cache);

var orleans = builder.AddOrleans("orleans").WithClustering(cache).WithGrainStorage("Default", cache);
builder.AddProject("silo", "../Silo/Silo.csproj")
    .WithHttpEndpoint()
    .WithEnvironment("Orleans__Endpoints__AdvertisedIPAddress", "127.0.0.1")
    .WithReference(orleans).WaitFor(cache);

// Aspire passes trusted certificates to executables in SSL_CERT_DIR, which Node.js reads only with this flag.
builder.AddExecutable("ioredis", "node", "../node", "--use-openssl-ca", "app.mjs", "./ioredis.mjs")
    .WithHttpEndpoint(env: "PORT")
    .WithReference(cache).WaitFor(cache);

builder.AddExecutable("node-redis", "node", "../node", "--use-openssl-ca", "app.mjs", "./node-redis.mjs")
    .WithHttpEndpoint(env: "PORT")
    .WithReference(cache).WaitFor(cache);

builder.AddExecutable("redis-py", "/usr/bin/python3", "../python", "app.py")
    .WithHttpEndpoint(env: "PORT")
    .WithReference(cache).WaitFor(cache);

builder.Build().Run();

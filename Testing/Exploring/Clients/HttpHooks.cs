using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Makes an ASP.NET Core app in this process handle a request as the actor that sent it.</summary>
/// <remarks>
/// A request to Kestrel names its actor in a header. <c>TestServer</c> bypasses the HTTP client's diagnostics, but it handles a request in
/// a work item that the actor has queued.
/// </remarks>
internal sealed class HttpHooks : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string Header = "Redis-Explorer-Actor";
    private const string Sending = "System.Net.Http.Request";
    private const string Handling = "Microsoft.AspNetCore.Hosting.BeginRequest";

    private readonly IDisposable _listeners;
    private readonly ConcurrentQueue<IDisposable> _subscriptions = [];

    public HttpHooks() => _listeners = DiagnosticListener.AllListeners.Subscribe(this);

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "HttpHandlerDiagnosticListener")
        {
            _subscriptions.Enqueue(value.Subscribe(this, name => name == Sending && Actor.Current is not null));
        }
        else if (value.Name == "Microsoft.AspNetCore")
        {
            _subscriptions.Enqueue(value.Subscribe(this, name => name == Handling));
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        object? Read(string property) => value.Value?.GetType().GetProperty(property)?.GetValue(value.Value);
        if (value.Key == Sending && Actor.Current is { } sender
            && Read("Request") is HttpRequestMessage { RequestUri.IsLoopback: true } sent)
        {
            sent.Headers.Remove(Header);
            sent.Headers.Add(Header, sender.Id);
        }
        else if (value.Key == Handling && Read("httpContext") is HttpContext context)
        {
            var id = context.Request.Headers[Header];
            (Actor.Racing.FirstOrDefault(actor => actor.Id == id) ?? PoolWork.QueuedBy)?.Enter();
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    public void Dispose()
    {
        _listeners.Dispose();
        _subscriptions.ToList().ForEach(subscription => subscription.Dispose());
    }
}
